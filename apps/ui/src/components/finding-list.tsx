import type { ShownFinding } from "@concordat/cli";
import { headingOf, sentence } from "../model/sentence.js";
import type { Tone } from "../model/tone.js";
import { RemedySteps } from "./remedy-steps.js";
import { ToneMark } from "./tone-mark.js";

export interface FindingListProps {
  readonly findings: readonly ShownFinding[];
}

/** The number of findings shown before the rest are collapsed, so that the partner table stays visible. */
const SHOWN_MAX = 4;

/** Lists the problems that `concordat doctor` reports, most severe first. Only the first is expanded. */
export const FindingList = ({ findings }: FindingListProps) => {
  if (findings.length === 0) return null;
  const notices = findings.map((finding, index) => (
    <FindingNotice key={`${finding.code} ${finding.about}`} finding={finding} isOpen={index === 0} />
  ));
  const others = notices.slice(SHOWN_MAX);
  return (
    <div class="notices">
      {notices.slice(0, SHOWN_MAX)}
      {others.length > 0 && (
        <details class="more">
          <summary>{others.length} more</summary>
          <div class="notices">{others}</div>
        </details>
      )}
    </div>
  );
};

interface FindingNoticeProps {
  readonly finding: ShownFinding;
  readonly isOpen: boolean;
}

const FindingNotice = ({ finding, isOpen }: FindingNoticeProps) => {
  const { code, about, message, meaning, degrades, ways } = finding;
  const tone: Tone = degrades ? "trouble" : "under-way";
  return (
    <details class={`notice ${tone}`} open={isOpen}>
      <summary>
        <h2>
          <ToneMark tone={tone} />
          {headingOf(code)}
          <span class="where">{about}</span>
        </h2>
      </summary>
      <p>{sentence(message)}</p>
      <p>{sentence(meaning)}</p>
      {ways.length > 0 && <RemedySteps ways={ways} />}
    </details>
  );
};
