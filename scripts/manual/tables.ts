/** The manual's tables that are derived from the product's definitions. */
import { capitalize } from "../../core/base/index.ts";
import { SETTINGS } from "../../core/host/broker/settings/settings.ts";
import { COMMANDS } from "../../core/host/cli/commands.ts";
import { threeBrokers, World } from "../../core/sim/index.ts";
import type { Rule, RunOptions } from "../../core/sim/index.ts";

/** The first row is the header. */
type Table = readonly (readonly string[])[];

const STEPS = { checkSteps: true };

const TABLES: Readonly<Record<string, () => Table>> = {
  guarantees: () => invariants(rulesWith({ checkSteps: false }), []),
  checkSteps: () => invariants(rulesWith(STEPS), rulesWith({ checkSteps: false })),
  checkProgress: () => invariants(rulesWith({ checkProgress: true }), rulesWith(STEPS)),
  checkSpecifications: () =>
    invariants(
      rulesWith({ checkProgress: true, checkSpecifications: true }),
      rulesWith({ checkProgress: true }),
    ),
  settings,
  dev: () => options("dev"),
  raft: () => options("raft"),
  workshop: () => options("workshop"),
};

/** Rewrites the table that follows each `<!-- generated: NAME -->`. */
export function withTables(markdown: string): string {
  return markdown.replace(
    /^(<!-- generated: (\w+) -->\n)(?:<!-- prettier-ignore -->\n)?(?:\|.*\n)*/gm,
    (_, marker: string, name: string) => {
      const [header = [], ...rows] = TABLES[name]!();
      const lines = [header, header.map(() => "---"), ...rows].map(
        (cells) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |\n`,
      );
      return `${marker}<!-- prettier-ignore -->\n${lines.join("")}`;
    },
  );
}

function rulesWith(checks: Partial<RunOptions>): readonly Rule[] {
  const run = threeBrokers(1);
  return new World({ ...run, options: { ...run.options, ...checks } }).rules;
}

function invariants(rules: readonly Rule[], listed: readonly Rule[]): Table {
  const added = rules.filter(({ id }) => !listed.some((rule) => rule.id === id));
  return [
    ["Invariant and id", "Meaning"],
    ...added.map(({ name, id, meaning }) => [`${name}<br>\`${id}\``, meaning]),
  ];
}

function settings(): Table {
  const rows = SETTINGS.filter(({ hasNoEffect }) => hasNoEffect !== true).map(
    ({ name, flags = [], meaning }) => [
      [name, ...flags].map((each) => `\`${each}\``).join(", "),
      capitalize(meaning),
    ],
  );
  return [["Setting and aliases", "Meaning"], ...rows];
}

function options(command: string): Table {
  const rows = Object.entries(COMMANDS[command]!.options).map(([name, { value, summary }]) => [
    `\`--${name}${value === undefined ? "" : ` ${value}`}\``,
    summary,
  ]);
  return [["Option", "Meaning"], ...rows];
}
