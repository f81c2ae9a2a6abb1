"""A textbook Raft node for `chronik raft check`, which passes all four stages.

Sections (§) and figures are those of the extended Raft paper. Reads go through the log, like writes.
mistakes.ts edits this file by its text.
"""

from __future__ import annotations

import json
import sys
import traceback

NOT_LEADER, KEY_MISSING, VALUE_MISMATCH = 11, 20, 22

outputs: list[str] = []  # The lines of the current step, which are written together.


def emit(src: str, dest: str, body: dict) -> None:
    outputs.append(json.dumps({"src": src, "dest": dest, "body": body}) + "\n")


class Node:
    def __init__(self, init: dict) -> None:
        self.id: str = init["node_id"]
        self.peers: list[str] = [node for node in init["node_ids"] if node != self.id]
        self.majority: int = len(init["node_ids"]) // 2 + 1
        self.config: dict[str, int] = init["config"]

        disk = init["disk"]
        self.term: int = disk.get("term", 0)
        self.voted_for: str | None = disk.get("voted_for")
        self.snapshot: dict = disk.get("snapshot", {"index": 0, "term": 0, "kv": {}, "sessions": {}})
        self.log: list[dict] = disk.get("log", [])  # The entries after the snapshot.

        self.role = "follower"
        self.leader: str | None = None
        self.commit = 0
        self.applied = 0
        self.kv: dict[str, int] = {}
        self.sessions: dict[str, dict] = {}  # Each client's latest request ID and its result.
        self.waiting: dict[int, dict] = {}  # Requests that this node must answer, by log index.
        self.votes: set[str] = set()
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.reported: dict = {}

        self.restore_snapshot()
        self.reset_election_timer()

    # The host

    def handle(self, src: str, body: dict) -> None:
        if body["type"] == "timer":
            {"election": self.start_election, "heartbeat": self.send_heartbeats}[body["name"]]()
        elif src in self.peers:
            if body["term"] > self.term:
                self.step_down(body["term"])
            getattr(self, "on_" + body["type"])(src, body)
        else:
            self.on_client_request(src, body)

    def send(self, dest: str, **body: object) -> None:
        emit(self.id, dest, body)

    def save(self, **data: object) -> None:
        self.send("host", type="save", data=data)

    def state_changes(self) -> dict:
        # The host keeps the fields that are left out, and encoding the log in every step is slow.
        previous = self.reported.items()
        self.reported = {
            "role": self.role,
            "term": self.term,
            "voted_for": self.voted_for,
            "leader": self.leader,
            "log": self.log.copy(),
            "snapshot_index": self.snapshot["index"],
            "snapshot_term": self.snapshot["term"],
            "commit": self.commit,
            "applied": self.applied,
            "kv": self.kv.copy(),
        }
        return dict(field for field in self.reported.items() if field not in previous)

    # The log

    def position(self, index: int) -> int:
        return index - self.snapshot["index"] - 1

    def last_index(self) -> int:
        return self.snapshot["index"] + len(self.log)

    def term_at(self, index: int) -> int:
        if index == self.snapshot["index"]:
            return self.snapshot["term"]
        return self.log[self.position(index)]["term"]

    def last_term(self) -> int:
        return self.term_at(self.last_index())

    def has_entry(self, index: int, term: int) -> bool:
        # Compacted entries are committed, so they match those of every current leader.
        return index < self.snapshot["index"] or (index <= self.last_index() and self.term_at(index) == term)

    # Leader election (§5.2, §5.4.1)

    def reset_election_timer(self) -> None:
        timeout = self.config["election_ms"]
        self.send("host", type="set_timer", name="election", min_ms=timeout, max_ms=2 * timeout)

    def step_down(self, term: int) -> None:
        if self.role == "leader":
            self.send("host", type="cancel_timer", name="heartbeat")
            self.reset_election_timer()
        self.role = "follower"
        self.leader = None
        self.term = term
        self.voted_for = None
        self.save(term=self.term, voted_for=self.voted_for)

    def follow(self, leader: str) -> None:
        self.role = "follower"
        self.leader = leader
        self.reset_election_timer()

    def start_election(self) -> None:
        self.role = "candidate"
        self.leader = None
        self.term += 1
        self.voted_for = self.id
        self.save(term=self.term, voted_for=self.voted_for)
        self.votes = set()
        self.reset_election_timer()
        for peer in self.peers:
            self.send(
                peer,
                type="request_vote",
                term=self.term,
                last_log_index=self.last_index(),
                last_log_term=self.last_term(),
            )
        self.count_vote(self.id)

    def on_request_vote(self, src: str, request: dict) -> None:
        up_to_date = (request["last_log_term"], request["last_log_index"]) >= (self.last_term(), self.last_index())
        granted = request["term"] == self.term and self.voted_for in (None, src) and up_to_date
        if granted:
            self.voted_for = src
            self.save(voted_for=self.voted_for)
            self.reset_election_timer()
        self.send(src, type="request_vote_res", term=self.term, vote_granted=granted)

    def on_request_vote_res(self, src: str, response: dict) -> None:
        if self.role == "candidate" and response["term"] == self.term and response["vote_granted"]:
            self.count_vote(src)

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            self.become_leader()

    def become_leader(self) -> None:
        print(f"{self.id} became leader in term {self.term}", file=sys.stderr)
        self.role = "leader"
        self.leader = self.id
        self.next_index = {peer: self.last_index() + 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}
        self.send("host", type="cancel_timer", name="election")
        self.send_heartbeats()

    # Log replication (§5.3, §5.4.2)

    def send_heartbeats(self) -> None:
        for peer in self.peers:
            self.replicate(peer)
        self.send("host", type="set_timer", name="heartbeat", min_ms=self.config["heartbeat_ms"])

    def replicate(self, peer: str) -> None:
        prev = self.next_index[peer] - 1
        if prev < self.snapshot["index"]:
            self.send(peer, type="install_snapshot", term=self.term, snapshot=self.snapshot)
            return
        self.send(
            peer,
            type="append_entries",
            term=self.term,
            prev_log_index=prev,
            prev_log_term=self.term_at(prev),
            entries=self.log[self.position(prev + 1) :][: self.config["max_entries"] or None],
            leader_commit=self.commit,
        )

    def on_append_entries(self, src: str, request: dict) -> None:
        def respond(**fields: object) -> None:
            self.send(src, type="append_entries_res", term=self.term, **fields)

        prev, entries = request["prev_log_index"], request["entries"]
        if request["term"] < self.term:
            respond(success=False, conflict_index=prev + 1)
            return
        self.follow(src)
        if not self.has_entry(prev, request["prev_log_term"]):
            respond(success=False, conflict_index=self.conflict_index(prev))
            return
        last_new = prev + len(entries)
        self.merge(prev, entries)
        respond(success=True, match_index=last_new)
        self.commit_to(min(request["leader_commit"], last_new))

    def conflict_index(self, prev: int) -> int:
        """The index from which the leader should retry, which skips a whole conflicting term."""
        if prev > self.last_index():
            return self.last_index() + 1
        index = prev
        while index - 1 > self.snapshot["index"] and self.term_at(index - 1) == self.term_at(prev):
            index -= 1
        return index

    def merge(self, prev: int, entries: list[dict]) -> None:
        # Truncate only at a conflict, because a late request must not remove acknowledged entries.
        for offset, entry in enumerate(entries):
            index = prev + 1 + offset
            if not self.has_entry(index, entry["term"]):
                self.log[self.position(index) :] = entries[offset:]
                self.save(log=self.log)
                return

    def on_append_entries_res(self, src: str, response: dict) -> None:
        if self.role != "leader" or response["term"] != self.term:
            return
        if response["success"]:
            self.record_match(src, response["match_index"])
            return
        retry_index = max(response["conflict_index"], self.match_index[src] + 1)
        if retry_index < self.next_index[src]:
            self.next_index[src] = retry_index
            self.replicate(src)

    def record_match(self, peer: str, index: int) -> None:
        if index <= self.match_index[peer]:
            return
        self.match_index[peer] = index
        self.next_index[peer] = index + 1
        self.advance_commit()
        if index < self.last_index():
            self.replicate(peer)

    def advance_commit(self) -> None:
        matches = sorted([self.last_index(), *self.match_index.values()], reverse=True)
        index = matches[self.majority - 1]
        # An entry of an earlier term can be overwritten even when a majority stores it (Figure 8).
        if index > self.commit and self.term_at(index) == self.term:
            self.commit_to(index)

    def commit_to(self, index: int) -> None:
        self.commit = max(self.commit, index)
        while self.applied < self.commit:
            self.applied += 1
            op = self.log[self.position(self.applied)]["op"]
            result = self.apply_once(op)
            # Another leader may have put a different request at this index.
            request = self.waiting.pop(self.applied, None)
            if request == op and result is not None:
                self.answer(request, result)
        if 0 < self.config["snapshot_entries"] <= self.applied - self.snapshot["index"]:
            self.take_snapshot()

    # Clients (§8)

    def on_client_request(self, client: str, body: dict) -> None:
        request = {**body, "client": client}
        if self.role != "leader":
            self.answer(request, {"type": "error", "code": NOT_LEADER, "leader": self.leader})
            return
        self.log.append({"term": self.term, "op": request})
        self.save(log=self.log)
        self.waiting[self.last_index()] = request
        for peer in self.peers:
            self.replicate(peer)
        self.advance_commit()

    def answer(self, request: dict, result: dict) -> None:
        self.send(request["client"], in_reply_to=request["msg_id"], **result)

    def apply_once(self, op: dict) -> dict | None:
        """The result of a request, which retries may have logged twice. None if its client has moved on."""
        session = self.sessions.get(op["client"])
        if session and op["msg_id"] <= session["msg_id"]:
            return session["result"] if op["msg_id"] == session["msg_id"] else None
        result = self.execute(op)
        self.sessions[op["client"]] = {"msg_id": op["msg_id"], "result": result}
        return result

    def execute(self, op: dict) -> dict:
        key = op["key"]
        if op["type"] == "write":
            self.kv[key] = op["value"]
            return {"type": "write_ok"}
        if key not in self.kv:
            return {"type": "error", "code": KEY_MISSING}
        if op["type"] == "read":
            return {"type": "read_ok", "value": self.kv[key]}
        if self.kv[key] != op["from"]:
            return {"type": "error", "code": VALUE_MISMATCH}
        self.kv[key] = op["to"]
        return {"type": "cas_ok"}

    # Log compaction (§7)

    def take_snapshot(self) -> None:
        index, term = self.applied, self.term_at(self.applied)
        self.compact({"index": index, "term": term, "kv": dict(self.kv), "sessions": dict(self.sessions)})

    def compact(self, snapshot: dict) -> None:
        is_prefix = self.has_entry(snapshot["index"], snapshot["term"])
        self.log = self.log[self.position(snapshot["index"] + 1) :] if is_prefix else []
        self.snapshot = snapshot
        self.save(snapshot=self.snapshot, log=self.log)

    def restore_snapshot(self) -> None:
        self.kv = dict(self.snapshot["kv"])
        self.sessions = dict(self.snapshot["sessions"])
        self.commit = self.applied = self.snapshot["index"]

    def on_install_snapshot(self, src: str, request: dict) -> None:
        if request["term"] < self.term:
            self.send(src, type="install_snapshot_res", term=self.term, match_index=0)
            return
        self.follow(src)
        snapshot = request["snapshot"]
        if snapshot["index"] > self.commit:
            self.compact(snapshot)
            self.restore_snapshot()
        self.send(src, type="install_snapshot_res", term=self.term, match_index=snapshot["index"])

    def on_install_snapshot_res(self, src: str, response: dict) -> None:
        if self.role == "leader" and response["term"] == self.term:
            self.record_match(src, response["match_index"])


def step(nodes: dict[str, Node], src: str, dest: str, body: dict) -> dict:
    """Handles one input, and returns the fields of its `done`."""
    if body["type"] == "reset":
        nodes.clear()
        return {"protocol": 1, "name": "Textbook Raft in Python", "features": ["retries"]}
    if body["type"] == "init":
        nodes[dest] = Node(body)
    else:
        nodes[dest].handle(src, body)
    return {"state": nodes[dest].state_changes()}


def main() -> None:
    nodes: dict[str, Node] = {}
    for line in sys.stdin:
        if not line.strip():
            continue
        message = json.loads(line)
        done = {"type": "done", "step": message["step"]}
        try:
            done.update(step(nodes, message["src"], message["dest"], message["body"]))
        except Exception as error:
            traceback.print_exc()
            emit(message["dest"], "host", {"type": "fail", "text": repr(error)})
        emit(message["dest"], "host", done)
        sys.stdout.write("".join(outputs))
        sys.stdout.flush()
        outputs.clear()


if __name__ == "__main__":
    main()
