import type { ParsedNodeRun } from "@chronik/core/sim/program";
import type { Intent, PageState, WorkshopRoute } from "../../ui/page.ts";
import type { LessonOpening } from "../lessons/openLesson.ts";
import type { LiveRun, LiveRunHost } from "../live/liveRun.ts";
import type { ObservedCluster } from "../live/observedCluster.ts";
import type { WorkerLike } from "../session/port.ts";
import { resultOfTask } from "../session/startWorker.ts";
import { parseAddress } from "../share/address.ts";
import { openHere } from "../share/openHere.ts";
import { createOpening } from "../share/openRequest.ts";
import type { FileRequest, Opening, OpenRequest } from "../share/openRequest.ts";
import type { Parsed } from "../share/parsed.ts";
import { nodeRunText, rejectFile } from "../share/runFile.ts";
import { servedFile } from "../share/servedFile.ts";

export type EditedRequest = Extract<Intent, { readonly kind: "openEdited" }>;

/** Everything that the page can open. `search` is the query string that selects it. */
export type PageRequest =
  | OpenRequest
  | EditedRequest
  | {
      readonly kind: "openLesson" | "openLessonIndex" | "openLive" | "openServedFile";
      readonly search: string;
    };

/** The Workshop opens no run, so there is nothing to `load`. */
export interface WorkshopRequest {
  readonly kind: "openWorkshop";
  readonly route: WorkshopRoute;
}

/** A validated run, with the lesson or live cluster that it belongs to. */
export interface Loaded {
  readonly opening: Opening;
  readonly lesson?: LessonOpening;
  readonly live?: LiveRun | ObservedCluster;
  readonly edited?: EditedCode;
}

/** A node run file, which is played without the worker. */
export interface LoadedNodeRun {
  readonly nodeRun: NonNullable<PageState["nodeRun"]>;
  readonly name: string;
  /** The query that opens the file again; null unless it is on the page's server. */
  readonly address: string | null;
}

/** Code from the Workshop, which the session runs in place of the shipped code. */
export interface EditedCode {
  readonly title: string;
  /** The Workshop's URL. The page keeps it, because a link to the run would open it on the shipped code. */
  readonly address: string;
  createWorker(): WorkerLike;
}

/** Routes a URL. The bare URL opens the introductory lesson, unless the user last chose Lab mode. */
export function requestFromUrl(
  url: Pick<Location, "search" | "hash">,
  mode: PageState["density"],
): PageRequest | WorkshopRequest {
  const { search, hash, query, hasLostRun } = parseAddress(url);
  const task = query.get("workshop");
  if (task !== null) return { kind: "openWorkshop", route: { task, hash } };
  if (query.has("live")) return { kind: "openLive", search };
  if (query.has("file")) return { kind: "openServedFile", search };
  if (hash === "" && !hasLostRun) {
    const isIntroduction = String(query) === "" && mode === "story";
    if (isIntroduction || query.has("lesson")) return { kind: "openLesson", search };
    if (query.has("lessons")) return { kind: "openLessonIndex", search };
  }
  return { kind: "openAddress", search, hash };
}

/** Rejects if a chunk cannot be loaded or a download fails midway. */
export async function load(
  request: PageRequest,
  host: LiveRunHost,
): Promise<Parsed<Loaded | LoadedNodeRun>> {
  switch (request.kind) {
    case "openLive": {
      const { LiveRun } = await import("../live/liveRun.ts");
      const attached = await LiveRun.attach(request.search, host);
      return map(attached, (live) => ({ opening: live.opening, live }));
    }
    // The index has the first visit behind it, paused.
    case "openLessonIndex":
    case "openLesson": {
      const { openLesson } = await import("../lessons/openLesson.ts");
      return map(await openLesson(request.search), (lesson) => ({
        opening: lesson.opening,
        lesson,
      }));
    }
    case "openEdited": {
      const { title, edit, run, atUs } = request;
      const address = location.search + location.hash;
      const { EditedSession } = await import("../workshop/sandbox/editedSession.ts");
      const edited = { title, address, createWorker: () => new EditedSession(edit) };
      const opening = createOpening({ run, viewAtUs: atUs, title, address });
      return { ok: true, value: { opening, edited } };
    }
    case "openServedFile": {
      const file = await servedFile(request.search);
      return file.ok ? loadFile(file.value, request.search) : file;
    }
    case "openFile":
      return loadFile(request, null);
    default:
      return map(await openHere(request), (opening) => ({ opening }));
  }
}

async function loadFile(
  file: FileRequest,
  address: string | null,
): Promise<Parsed<Loaded | LoadedNodeRun>> {
  const text = nodeRunText(file.bytes);
  if (text !== null) {
    const [{ openNodeRun }, read] = await Promise.all([
      import("../nodeRun/nodeReplay.ts"),
      resultOfTask<ParsedNodeRun>({ kind: "readNodeRun", text }),
    ]);
    if (typeof read === "string") return rejectFile(file.name, read);
    return map(openNodeRun(file.name, read ?? text), (nodeRun) => ({
      nodeRun,
      name: file.name,
      address,
    }));
  }
  // A run that is too long for a link keeps the file's URL, so that a reload opens it again.
  return map(await openHere(file), (opening) => ({
    opening: address === null || opening.address.includes("#") ? opening : { ...opening, address },
  }));
}

function map<From, To>(parsed: Parsed<From>, convert: (value: From) => To): Parsed<To> {
  return parsed.ok ? { ok: true, value: convert(parsed.value) } : parsed;
}
