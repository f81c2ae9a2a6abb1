/** Command names from earlier releases, as patterns for the palette's query, and their replacements. */
const RENAMED: readonly (readonly [former: RegExp, current: string])[] = [
  [/^cut (?:the )?power(?: of)?/i, "Power off"],
  [/^power (?:cut|loss)(?: for| on)?/i, "Power off"],
  [/^power on for/i, "Power on"],
  [/^end process(?: of)?/i, "Kill process on"],
  [/^cut links of/i, "Isolate"],
  [/^cut the network/i, "Isolate the leader"],
  [/^heal links of/i, "Reconnect"],
  [/^start a cut/i, "Isolate a group"],
  [/^heal every(?: cut)?/i, "Heal all network partitions"],
  [/^run the clock of (n\d+) at another rate/i, "Set clock rate on $1 to another value"],
  [/^lost names(?: on the disk of)?/i, "Lost file names on"],
  [/^no room(?: on the disk of)?/i, "Disk full on"],
  [/ on the disk of /i, " on "],
  [/(write|fsync|snapshot|disk|ready) of (?=n\d)/i, "$1 on "],
  [/(leaders|producer|consumer|menu) of /i, "$1 for "],
  [/^show requests of/i, "Show requests from"],
  [/^(send a record to \S+) at /i, "$1 via "],
  [/^back to the question before/i, "Previous question"],
  [/^back to the story/i, "Leave the Lab"],
  [/^10 ms on/i, "Forward 10 ms"],
  [/^slow down by itself.*/i, "Slow down automatically"],
  [/^set the network.*/i, "Configure the network and timers"],
  [/^(?:show )?figures.*/i, "Show metrics"],
  [/^scorecard: play/i, "Scorecard: run"],
  [/^do anything.*/i, "Open the command palette"],
  [/^keys and signs/i, "Keyboard shortcuts"],
  [/^copy as story/i, "Copy as scenario file"],
  [/^copy the code.*/i, "Copy embed code"],
  [/^use the system[’']s/i, "Use the system"],
  [/^show the node[’']s disk.*/i, "Switch between the Ready and Disk panels"],
  [/^show the cluster scene/i, "Show the overview"],
];

/** Rewrites a query that uses a former command name; any other query is returned unchanged. */
export function withCurrentName(query: string): string {
  const text = query.trim();
  const renamed = RENAMED.find(([former]) => former.test(text));
  return renamed === undefined ? query : text.replace(...renamed);
}
