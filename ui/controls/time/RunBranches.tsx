import { branchPath, placeBranches } from "../../shared/geometry/branchPlaces.ts";
import type { PlacedBranch } from "../../shared/geometry/branchPlaces.ts";
import type { RunScale } from "../../shared/geometry/runScale.ts";
import { usePage, useView } from "../../pageContext.ts";
import type { PageState } from "../../page.ts";
import { formatSeconds } from "../../shared/timeText.ts";

type Branch = PageState["branch"]["others"][number];

/** The time bar's bottom edge and the branch names' centerline, in pixels from the top. */
const TOP = 12;
const LINE_Y = 38;

/** The other branches, each with a line from its fork on the time bar. */
export function RunBranches({ scale }: { scale: RunScale }) {
  const name = useView((state) => state.branch.name);
  const others = useView((state) => state.branch.others);
  const placed = placeBranches(
    others.map((other) => ({ forkedAtUs: other.forkedAtUs, label: branchTitle(other) })),
    scale,
  );
  const hidden = others.filter((_, index) => placed.every((one) => one.index !== index));
  return (
    <div
      className="branches micro quiet"
      role="group"
      aria-label={`Branches; current branch: ${name}`}
    >
      <svg width={scale.width} height={LINE_Y + 2} aria-hidden="true">
        {placed.map((branch) => (
          <path
            key={branch.index}
            className="stroke-line w15 none"
            d={branchPath(branch, TOP, LINE_Y)}
          />
        ))}
      </svg>
      {placed.map((place) => {
        const branch = others[place.index];
        return branch === undefined ? null : (
          <OneBranch key={branch.name} branch={branch} place={place} />
        );
      })}
      {hidden.length === 0 ? null : <HiddenBranches branches={hidden} />}
    </div>
  );
}

function OneBranch({ branch, place }: { branch: Branch; place: PlacedBranch }) {
  const { dispatch } = usePage();
  const compared = useView((state) => state.comparison?.name === branch.name);
  return (
    <span className="branch" style={{ left: place.x, width: place.width }}>
      <button
        type="button"
        className="cut-short"
        aria-label={`Switch to branch ${branch.name}`}
        title={`Switch to ${branchTitle(branch)}, forked at ${formatSeconds(branch.forkedAtUs)}`}
        onClick={() => dispatch({ kind: "switchBranch", name: branch.name })}
      >
        {branchTitle(branch)}
      </button>
      <button
        type="button"
        aria-label={`Compare with branch ${branch.name}`}
        aria-pressed={compared}
        onClick={() => dispatch({ kind: "compare", branch: compared ? null : branch.name })}
      >
        compare
      </button>
    </span>
  );
}

/** The branches that do not fit in the row. */
function HiddenBranches({ branches }: { branches: readonly Branch[] }) {
  const { dispatch } = usePage();
  return (
    <select
      className="more-branches"
      aria-label="Switch to another branch"
      value=""
      onChange={(event) => dispatch({ kind: "switchBranch", name: event.target.value })}
    >
      <option value="">{branches.length} more</option>
      {branches.map((branch) => (
        <option key={branch.name} value={branch.name}>
          {branchTitle(branch)}
        </option>
      ))}
    </select>
  );
}

function branchTitle({ name, label }: Branch): string {
  return label === "" ? `Branch ${name}` : label;
}
