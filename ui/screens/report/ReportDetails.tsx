import { formatOffsets } from "@chronik/core/base";
import type { ReportGroup, ReportMoment, ReportProgress, RunReport } from "@chronik/core/view";
import type { ReactNode } from "react";
import { Link } from "../lesson/Link.tsx";
import { usePage } from "../../pageContext.ts";
import { formatSeconds } from "../../shared/timeText.ts";
import { useSize } from "../../shared/hooks/useSize.ts";
import { TableHead } from "../../shared/TableHead.tsx";

/** Below this width, a table of seven columns is unreadable, so partitions are described in sentences. */
const TABLE_FROM = 600;
const ROWS_MAX = 50;

/** The groups, topics, rejected requests and faults of a report. */
export function ReportDetails({ report }: { report: RunReport }) {
  const { otherFindings, groups, topics, rejections, faults } = report;
  const [box, { width }] = useSize<HTMLDivElement>({ width: 1016, height: 180 });
  if ([otherFindings, groups, topics, rejections, faults].every((rows) => rows.length === 0)) {
    return null;
  }
  return (
    <div className="report-details" ref={box}>
      {groups.slice(0, ROWS_MAX).map((group) => (
        <Group key={`${group.isGroup} ${group.name}`} group={group} isWide={width >= TABLE_FROM} />
      ))}
      <Section title="Rejected requests" rows={rejections} keyOf={({ text }) => text}>
        {({ atUs, text, count }) => (
          <Timed atUs={atUs} text={count > 1 ? `${text} (${count} times)` : text} />
        )}
      </Section>
      <Section title="Topics" rows={topics} keyOf={({ topic }) => topic}>
        {({ topic, text }) => (
          <>
            <b>{topic}</b>: {text}
          </>
        )}
      </Section>
      <Section title="Other findings" rows={otherFindings} keyOf={({ headline }) => headline}>
        {({ headline, reason }) => (
          <>
            <b>{headline}</b> {reason}
          </>
        )}
      </Section>
      <Section title="Faults" rows={faults} keyOf={({ atUs, text }) => `${atUs} ${text}`}>
        {(fault) => <Timed {...fault} />}
      </Section>
    </div>
  );
}

interface SectionProps<Row> {
  readonly title: string;
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string;
  readonly children: (row: Row) => ReactNode;
}

function Section<Row>({ title, rows, keyOf, children }: SectionProps<Row>) {
  if (rows.length === 0) return null;
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <ul>
        {rows.slice(0, ROWS_MAX).map((row) => (
          <li key={keyOf(row)}>{children(row)}</li>
        ))}
        {rows.length > ROWS_MAX ? <li>and {rows.length - ROWS_MAX} more</li> : null}
      </ul>
    </section>
  );
}

function Timed({ atUs, text }: ReportMoment) {
  const { dispatch } = usePage();
  return (
    <>
      <Link onPress={() => dispatch({ kind: "seek", atUs })}>{formatSeconds(atUs)}</Link> {text}
    </>
  );
}

const partitionName = ({ topic, partition }: ReportProgress): string => `${topic}-${partition}`;

function Group({ group, isWide }: { group: ReportGroup; isWide: boolean }) {
  const { name, isGroup, partitions, members } = group;
  const title = isGroup ? `Group ${name}` : `Consumer ${name} (no group)`;
  const hasTable = isWide && partitions.length > 0;
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      {hasTable ? <ProgressTable partitions={partitions} /> : null}
      <ul>
        {(hasTable ? [] : partitions).map((progress) => (
          <li key={partitionName(progress)}>
            <b>{partitionName(progress)}</b>: {progress.text}
          </li>
        ))}
        {members.map(({ memberId, text }) => (
          <li key={memberId} className="quiet">
            {text}
          </li>
        ))}
      </ul>
    </section>
  );
}

const COLUMNS = [
  "Partition",
  "Start offset",
  "Fetched",
  "Fetched twice",
  "Skipped",
  "Committed offset",
  "Log end offset",
];

function ProgressTable({ partitions }: Pick<ReportGroup, "partitions">) {
  return (
    <table className="report-progress">
      <TableHead columns={COLUMNS} />
      <tbody>
        {partitions.map((progress) => (
          <tr key={partitionName(progress)}>
            <th scope="row">{partitionName(progress)}</th>
            <td>{progress.startOffset ?? "no fetch"}</td>
            <td>{formatOffsets(progress.fetched)}</td>
            <Unusual ranges={progress.fetchedTwice} />
            <Unusual ranges={progress.skipped} />
            <td>{progress.committed ?? "nothing"}</td>
            <td>{progress.endOffset}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Unusual({ ranges }: { ranges: ReportProgress["skipped"] }) {
  if (ranges.length === 0) return <td className="quiet">nothing</td>;
  return (
    <td className="tone-warn">
      <b>{formatOffsets(ranges)}</b>
    </td>
  );
}
