import type { ReactNode } from "react";
import { letterOf } from "../../lesson/answers.ts";
import { Markup } from "../../lesson/Markup.tsx";
import type { AskedQuestion } from "./notes.ts";
import { StillScene } from "./StillScene.tsx";

/** A question on paper: the situation, its scene, and answers to check. */
export function PaperQuestion({ asked }: { asked: AskedQuestion }): ReactNode {
  const { situation, question, answers, scene, world } = asked;
  return (
    <div className="paper-question">
      <Statement {...situation} />
      <StillScene scene={scene} world={world} />
      <h3>
        <Markup text={question} />
      </h3>
      <Checklist items={answers.map(({ text }, at) => `${letterOf(at)}. ${text}`)} />
    </div>
  );
}

export function Statement({ sentence, reason }: AskedQuestion["situation"]): ReactNode {
  return (
    <p>
      <b>
        <Markup text={sentence} />
      </b>{" "}
      <Markup text={reason} />
    </p>
  );
}

export function Checklist({ items }: { items: readonly string[] }): ReactNode {
  return (
    <ul className="paper-boxes">
      {items.map((item) => (
        <li key={item}>
          <span>
            <Markup text={item} />
          </span>
        </li>
      ))}
    </ul>
  );
}
