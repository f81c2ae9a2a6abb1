/** The introduction for first-time visitors. */
export function About() {
  return (
    <div className="about">
      <p>
        <b>Raft</b> is a consensus algorithm. It lets several computers elect a leader and agree on
        one log, so that the log survives when some of them fail.
      </p>
      <p>
        <b>Chronik</b> is a message broker, written in TypeScript, that is built on Raft and speaks
        Apache Kafka’s protocol. It is not Kafka, and the lessons point out where the two differ.
      </p>
      <p>
        This page runs a small Chronik cluster in your tab. The brokers’ code is real; the network,
        disks, clocks and clients are simulated. Nothing leaves this page.
      </p>
    </div>
  );
}
