import { expect, test } from "vitest";
import { consumerRun, withOrders } from "../../core/view/testing/consumerRuns.contract.ts";
import { groupsPicture } from "../../ui/scenes/group/groupPicture.ts";

test("a crashed static member stays in the picture until its session expires", () => {
  const { viewAt } = consumerRun(
    withOrders(
      "partitionCount=1",
      "recordsPerSecond=1",
      `startConsumer c3 orders group=readers instanceId=billing
      run until=7s
      stopClient c3 crash`,
    ),
  );
  const membersAt = (atUs: number) =>
    groupsPicture(viewAt(atUs), { group: "readers" }, null).groups[0]!.members;
  expect(membersAt(8e6)).toMatchObject([{ client: "c3", isCrashed: true }]);
  expect(membersAt(15e6)).toEqual([]);
});
