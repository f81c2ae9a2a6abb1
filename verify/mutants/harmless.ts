/** Generated mutants that break no promise, by ID, with the reason. A language model labelled them. */
export const HARMLESS: Readonly<Record<string, string>> = {
  "0336995a":
    "Only a direct call sees the requested epoch instead of -1; the one caller makes that substitution anyway.",
  "066b409d": "The outbox drops the event itself if events are off.",
  "1fd61f8f":
    "A join request counts as stale one microsecond earlier, and no promise fixes that boundary.",
  "22bbb47c":
    "With covered at 0 it only copies the private entry array and sets the base to the value it already has.",
  "2ba0d570":
    "It can only propose an extra admitNode for a node that is not removed, which is applied as a no-op.",
  "2f871951": "The lagging replicas are followers, so the leader is never among them.",
  "3049585f":
    "Kept join requests are real and still expire after the session timeout, so a node is at most admitted sooner.",
  "32e3108c":
    "An unused group is deleted at most one tick later, and only if a tick falls on the exact millisecond.",
  "343ffeaf": "The next tick or request unloads the shard, with the same error for its waiters.",
  "3928597a":
    "A request retried exactly at its internal hold deadline waits at most one more tick.",
  "3f35041e":
    "When the two offsets are equal, the assignment stores the value that is already there.",
  "456cc3ef":
    "Only a leader calls this, and a node with a pending snapshot cannot campaign, so the snapshot is null.",
  "4777a75b": "A write whose deadline falls exactly on a tick times out one tick later.",
  "535b5734":
    "Old attempts only delay a proposal by at most the retry interval, and later attempts still prune them.",
  "5d88faf8":
    "A non-leader's status has no progress entries, so the method finds no target and returns anyway.",
  "6138c795": "It drops a fast path; the slice is then empty, and the method returns anyway.",
  "6216f617": "If the offsets are equal, the assignment changes nothing.",
  "734a93de":
    "A dropped membership change counts as proposed, so it is retried after the documented retry interval.",
  "746604b8":
    "The stale list entry is read only for its log and leader epoch, and neither changes within an epoch.",
  "74f9b7bd":
    "Non-default values get a redundant pin, but they already count as the topic's own and pins stay hidden.",
  "7683a7f7":
    "A stale shard only tracks the marker and is unloaded a little sooner, without ever applying it.",
  "7cc0cede":
    "A re-elected controller at most waits out the documented retry timeout before repeating a proposal.",
  "7fff2b1f": "The outbox drops the event itself if events are off.",
  "8625ec2c":
    "It drops an internal bound check that cannot fire, since both callers keep hi at or below the end.",
  "870b2901":
    "The first records are synced later, but before any vote or acknowledgment; if lost, bootstrap runs again.",
  "8c0cd150":
    "A budget of exactly zero allows one more topic test, and the overdraft is charged to the next tick.",
  "90cfdc73": "If the offsets are equal, both branches return the same value.",
  "95e04348": "The offsets are examined more often, and expire at the same time.",
  "99bce35c": "It only lengthens the bars in the text that describes a quorum.",
  a116b6a4: "Reporting exactly the restored index changes nothing.",
  a7f78bc9: "If the offsets are equal, no file ends later, so the list is only copied.",
  a9846856:
    "A snapshot send fails exactly at its deadline instead of a tick later, which still honors the timeout.",
  ac46d81e:
    "It differs only after a bogus ack or storage answer, and then resumes on an ack that covers the snapshot.",
  aeb303a6: "It narrows a fast path, and the binary search finds the same batch.",
  af9a587d: "A call whose deadline falls exactly on a tick times out one tick later.",
  b2f2292a: "The later checks reject the same words with another message.",
  b355022d: "Generation 0 is the default, and a removed node's generation is at least 1.",
  b90d74a0: "It narrows a fast path, and the loop also counts one entry.",
  bec59d90:
    "A new object with the same offset can only abort a compaction or copy, which is safe to start again.",
  cfbe4b79: "The command lists an ISR that equals its default, all replicas.",
  d5659b1b:
    "A batch of exactly 2,048 bytes is checksummed again like smaller ones; valid batches give the same WAL bytes.",
  d75b0648: "The shared batch and the original have the same bytes.",
  df0dff30: "When hi equals offset, both branches give the same value.",
  f7406f5d: "A lower bound makes the search look further, with the same result.",
  f7b75ae1: "It adds attempts to commit, which commit only what a quorum has stored.",
  ff96af89: "An offset whose expiry falls exactly on a tick expires one tick later.",
};
