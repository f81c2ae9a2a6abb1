/** The application in a fake tab, with fake workers. */
import { afterEach, beforeEach, expect, vi } from "vitest";
import type { LessonState } from "../../ui/screens/lesson/lesson.ts";
import { App } from "../app/app.ts";
import { FakeWorker } from "../session/fakeWorker.ts";
import { FakeTab } from "./fakeTab.ts";

export const workers: FakeWorker[] = [];
export const copied: string[] = [];
export let tab: FakeTab;
export let app: App;
let wallMs = 0;

/** Call at the top of a test file. */
export function openTabForEachTest(): void {
  beforeEach(() => {
    workers.length = 0;
    copied.length = 0;
    tab = new FakeTab();
    // A returning user who has opened the Lab.
    tab.stored.set("density", "lab");
    vi.stubGlobal("navigator", {
      clipboard: { writeText: (text: string) => Promise.resolve(copied.push(text)) },
    });
  });

  afterEach(async () => {
    // Links are built asynchronously and read `location`, so wait before removing the stubs.
    await vi.dynamicImportSettled();
    await new Promise((resolve) => setTimeout(resolve));
    vi.unstubAllGlobals();
  });
}

/** Starts the application without letting its worker run. */
export function startWith(createWorker: () => FakeWorker): Promise<void> {
  app = new App(createWorker, true);
  return app.start();
}

export async function start(path: string): Promise<void> {
  tab.push(`https://example.org/play/${path}`);
  await reload();
}

export async function reload(): Promise<void> {
  const create = (): FakeWorker => {
    const worker = new FakeWorker();
    workers.push(worker);
    return worker;
  };
  await startWith(create);
  frame();
}

/** Lets the workers catch up, then renders a frame. */
export function frame(): void {
  for (const worker of workers) worker.work();
  wallMs += 16;
  app.tick(wallMs);
}

export const lessonState = () => app.store.pending().lesson;

/** Renders frames until the lesson reaches this phase of this step. */
export async function until(phase: LessonState["phase"], step: number): Promise<void> {
  await vi.dynamicImportSettled();
  await new Promise((resolve) => setTimeout(resolve));
  frame();
  for (let count = 0; count < 8_000; count++) {
    if (lessonState()?.phase === phase && lessonState()?.step === step) break;
    frame();
  }
  expect(lessonState()).toMatchObject({ phase, step });
}

export function frames(count: number): void {
  for (let at = 0; at < count; at++) frame();
}

export const nowUs = () => app.store.pending().world?.nowUs;
export const search = () => new URL(tab.url).search;

/** Moves through the browser's history. */
export async function travel(by: number): Promise<void> {
  tab.go(by);
  await app.start();
  frames(3);
}
