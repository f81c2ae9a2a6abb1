// A Raft node. Fill in the four handlers, following Figure 2 of the Raft paper.
//
//     mvn -q package
//     npx --no-install chronik raft check --stage election -- java -jar target/node.jar
//
// The checker supplies time, randomness, the network and the disk, so use no clocks, threads or
// files. One process runs all nodes, so keep no state in static fields. Use System.out to debug,
// or step through a failed run by giving main the argument raft-failure.jsonl.

import com.google.gson.*;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;

public class Node {
  /** `op` is a client's request, or JsonNull. Decode an entry with GSON.fromJson(json, Entry.class). */
  record Entry(int term, JsonElement op) {}

  final String id;
  final List<String> peers = new ArrayList<>();
  final JsonObject config; // election_ms, heartbeat_ms, max_entries, snapshot_entries
  final Random random; // Seeded by the checker. Use no other generator.
  long now; // The node's clock in milliseconds, which is set before each handler.
  String role = "follower"; // or "candidate" or "leader"
  int term, commit, applied;
  String votedFor, leader;
  List<Entry> log = new ArrayList<>(); // Raft's index 1 is log.get(0).
  Map<String, Integer> kv = new TreeMap<>();

  Node(JsonObject init) {
    id = init.get("node_id").getAsString();
    config = init.getAsJsonObject("config");
    random = new Random(init.get("seed").getAsLong());
    for (JsonElement node : init.getAsJsonArray("node_ids")) peers.add(node.getAsString());
    peers.remove(id);
  }

  /** The node starts or restarts. `disk` has everything that it has saved, except null values. */
  void onStart(JsonObject disk) {
    // Start here: set the timer "election", from election_ms to twice that.
  }

  /** A timer has expired. Set it again if it should repeat. */
  void onTimer(String name) {}

  /** A message from another node has arrived, possibly late or for the second time. */
  void onMessage(String peer, JsonObject message) {}

  /** A client sent "read" (key), "write" (key, value) or "cas" (key, from, to). */
  void onRequest(String client, JsonObject request) {
    // Reply with "read_ok" (value), "write_ok", "cas_ok" or "error" (code). The codes are
    // 11 (not the leader), 20 (no such key) and 22 (the value is not `from`).
  }

  /** Checked after every step. With snapshots, add snapshot_index and snapshot_term. */
  JsonObject state() {
    return json("role", role, "term", term, "voted_for", votedFor, "leader", leader,
        "log", log, "commit", commit, "applied", applied, "kv", kv);
  }

  /** Sends an object with a "type", such as json("type", "request_vote", "term", term). */
  void send(String dest, JsonObject message) {
    emit(id, dest, message);
  }

  void reply(String client, JsonObject request, JsonObject response) {
    response.add("in_reply_to", request.get("msg_id"));
    send(client, response);
  }

  /** Writes the keys of `data` atomically. Later messages wait until the write is durable. */
  void save(JsonObject data) {
    send("host", json("type", "save", "data", data));
  }

  /** Sets a one-shot timer with a random delay, replacing any timer of that name. */
  void setTimer(String name, int minMs, int maxMs) {
    send("host", json("type", "set_timer", "name", name, "min_ms", minMs, "max_ms", maxMs));
  }

  void cancelTimer(String name) {
    send("host", json("type", "cancel_timer", "name", name));
  }

  /** Builds an object from alternating keys and values. */
  static JsonObject json(Object... pairs) {
    JsonObject object = new JsonObject();
    for (int i = 0; i < pairs.length; i += 2) object.add((String) pairs[i], GSON.toJsonTree(pairs[i + 1]));
    return object;
  }

  // The rest is the protocol loop, which you need not change.

  record Input(long step, long now, String src, String dest, JsonObject body, Input in) {}

  static final Gson GSON = new GsonBuilder().serializeNulls().create();
  static final PrintWriter STDOUT = new PrintWriter(System.out, false, StandardCharsets.UTF_8);

  static void emit(String src, String dest, JsonObject body) {
    STDOUT.println(json("src", src, "dest", dest, "body", body));
  }

  /** Handles one input, and returns the fields of its "done" line. */
  static JsonObject step(Map<String, Node> nodes, long now, String src, String dest, JsonObject body) {
    if (dest.equals("all")) {
      nodes.clear();
      return json("protocol", 1);
    }
    String type = body.get("type").getAsString();
    if (src.equals("host") && type.equals("init")) nodes.put(dest, new Node(body));
    nodes.get(dest).now = now;
    if (src.startsWith("n")) nodes.get(dest).onMessage(src, body);
    else if (src.startsWith("c")) nodes.get(dest).onRequest(src, body);
    else if (type.equals("timer")) nodes.get(dest).onTimer(body.get("name").getAsString());
    else if (type.equals("init")) nodes.get(dest).onStart(body.getAsJsonObject("disk"));
    return json("state", nodes.get(dest).state());
  }

  public static void main(String[] args) throws IOException {
    System.setOut(System.err); // Keeps debug prints out of the protocol.
    Map<String, Node> nodes = new HashMap<>();
    boolean isRunFile = args.length > 0 && args[0].endsWith(".jsonl");
    InputStream source = isRunFile ? new FileInputStream(args[0]) : System.in;
    var lines = new BufferedReader(new InputStreamReader(source, StandardCharsets.UTF_8));
    for (String line; (line = lines.readLine()) != null; STDOUT.flush()) {
      Input input = GSON.fromJson(line, Input.class);
      if (isRunFile) input = input.in;
      if (input == null) continue;
      JsonObject done = json();
      try {
        done = step(nodes, input.now, input.src, input.dest, input.body);
      } catch (Exception | AssertionError | StackOverflowError error) {
        error.printStackTrace();
        emit(input.dest, "host", json("type", "fail", "text", error.toString()));
      }
      done.addProperty("type", "done");
      done.addProperty("step", input.step);
      emit(input.dest, "host", done);
    }
  }
}
