import { ChevronRight } from "lucide-preact";
import { useState } from "preact/hooks";
import { hrefOf } from "../../model/app-route.js";
import { labelOf } from "../../model/node-rows.js";
import { formatCount } from "../../model/quantity.js";
import { headingOf, sentence } from "../../model/sentence.js";
import type { ListedFinding } from "../../model/site-report.js";
import { Button } from "../button.js";
import { ToneMark } from "../tone-mark.js";
import { RemedySteps } from "./remedy-steps.js";

export interface FindingListProps {
  readonly findings: readonly ListedFinding[];
  /** Whether a finding about another node links to that node's page. */
  readonly hasLinks?: boolean;
}

/** The number of findings shown at first, so that a long list does not push the rest of the page out of view. */
const SHOWN_MAX = 4;

/** Lists the problems that `concordat doctor` reports, most severe first. Only the first is expanded. */
export const FindingList = ({ findings, hasLinks = true }: FindingListProps) => {
  const [isWhole, setWhole] = useState(false);
  return (
    <div class="findings">
      {(isWhole ? findings : findings.slice(0, SHOWN_MAX)).map((finding, index) => (
        <Finding key={`${finding.code} ${finding.about}`} finding={finding} isOpen={index === 0} hasLink={hasLinks} />
      ))}
      {findings.length > SHOWN_MAX && (
        <div class="more-findings">
          <Button variant="quiet" onClick={() => setWhole(!isWhole)}>
            {isWhole ? "Show fewer" : `Show ${formatCount(findings.length - SHOWN_MAX)} more`}
          </Button>
        </div>
      )}
    </div>
  );
};

interface FindingProps {
  readonly finding: ListedFinding;
  readonly isOpen: boolean;
  readonly hasLink: boolean;
}

const Finding = ({ finding, isOpen, hasLink }: FindingProps) => {
  const { code, about, origin, message, meaning, degrades, ways } = finding;
  return (
    <details class="finding" open={isOpen}>
      <summary>
        <ToneMark tone={degrades ? "trouble" : "warning"} />
        <h3>
          {headingOf(code)} <span class="where">{labelOf(about)}</span>
        </h3>
        <ChevronRight class="chevron" />
      </summary>
      <div class="finding-text">
        <p>{sentence(message)}</p>
        {meaning !== undefined && <p class="soft">{sentence(meaning)}</p>}
        {ways.length > 0 && <RemedySteps ways={ways} />}
        {hasLink && origin !== undefined && (
          <a href={hrefOf({ view: "node", name: origin })}>Go to {labelOf(origin)}</a>
        )}
      </div>
    </details>
  );
};
