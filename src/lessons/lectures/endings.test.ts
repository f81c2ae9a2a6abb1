import { expect, test } from "vitest";
import { EXERCISES } from "../../../core/workshop/exercises/exercises.ts";
import { ENDINGS } from "./endings.ts";

test.each(Object.values(ENDINGS))("the homework of $title is in the Workshop", ({ homework }) => {
  expect(EXERCISES).toContainEqual(expect.objectContaining(homework));
});
