import { expect, test } from "vitest";
import { parseRoute } from "./route.ts";
import { openingOf } from "../share/opening.ts";

const route = (address: string) => {
  const { search, hash } = new URL(address, "https://example.org/");
  return parseRoute(search + hash, "lesson");
};

test.each(["?utm_source=news", "?fbclid=a-b", "#_=_", "?"])(
  "%s opens the introduction",
  (address) => {
    expect(route(address).kind).toBe("openLesson");
  },
);

test("an unknown parameter may come first", () => {
  expect(route("?utm_source=news&lessons")).toMatchObject({ route: { screen: "index" } });
});

test.each([
  "?lesson=a-b&amp;step=2",
  "?lesson=a-b&amp;amp;step=2",
  "?lesson=a-b&amp%3Bstep=2",
  "?lesson=a-b&#038;step=2",
  "?lesson=a-b&step=2).",
  "?lesson=a- b&step=2",
  "?lesson=3Da-b&step=3D2",
  "?lesson%3Da-b%26step%3D2",
  "?lesson=a-b?step=2#top",
])("repairs %s", (address) => {
  expect(route(address)).toEqual({ kind: "openLesson", search: "?lesson=a-b&step=2", hash: "" });
});

test.each([
  "?workshop=vote#code=3Dab",
  "?workshop=vote%23code=3Dab).",
  "?workshop=vote#code=3D ab?utm_source=news",
  "?workshop=3Dvote#code=3D3Da=b",
])("finds the code in %s", (address) => {
  expect(route(address)).toMatchObject({ route: { wanted: { task: "vote", hash: "#code=3Dab" } } });
});

test.each(["?live=3d0f", "?file=3D%20runs/a.jsonl?v=2"])("leaves %s alone", (search) => {
  expect(route(search)).toMatchObject({ search });
});

test.each([
  ["?seed=7&release=0.4.0-8b7bbb26a0c88423", "Its run is missing"],
  ["?lesson=a&release=0.4.0-8b7b", "Its run is missing"],
  ["?seed=7#ru", "truncated"],
  ["#code=abc", "names no task"],
])("reports the loss in %s", async (address, reason) => {
  const opened = await openingOf(route(address) as never);
  expect(opened).toMatchObject({ problem: { detail: expect.stringContaining(reason) } });
});
