/** The rules for the public API that TypeDoc's own validation cannot express. */
import { makeRecursiveVisitor, ReflectionKind } from "typedoc";

/** The entry points that Raft and broker authors and users of the test cluster import. */
const CALLED_MODULES = ["raft", "storage", "wal", "metadata", "wire", "broker", "cluster"];
const OPTION_TYPE = /(Config|Options|Settings)$/;

/**
 * Every entry point and exported name needs a comment. In `CALLED_MODULES`, so does every member of a class, an
 * interface with methods or an option type.
 */
export function findUndocumented({ children: modules }) {
  const members = modules
    .filter(({ name }) => CALLED_MODULES.includes(name))
    .flatMap(findExports)
    .filter(isCalled)
    .flatMap(({ children = [] }) => children)
    .filter(isOwnMember);
  return [...new Set([...modules, ...modules.flatMap(findExports), ...members])]
    .filter((reflection) => !hasComment(reflection))
    .map(
      (reflection) => `${reflection.getFriendlyFullName()} has no comment. ${fixFor(reflection)}`,
    );
}

/** Each layer re-exports the `base` types in its signatures, so that its users never need `base`. */
export function findMissingReexports(project) {
  const base = project.getChildByName(["base"]);
  const problems = new Map();
  for (const user of project.getReflectionsByKind(ReflectionKind.All)) {
    const module = findModule(user);
    if (module === base || module === undefined) continue;
    const layer = project.getChildByName([module.name.split("/")[0]]);
    const visitor = makeRecursiveVisitor({
      reference({ reflection: type }) {
        if (type?.parent !== base || [module, layer].flatMap(findExports).includes(type)) return;
        const fix = `uses ${type.name}. Export it from ${layer.name}.`;
        problems.set(fix, `${user.getFriendlyFullName()} ${fix}`);
      },
    });
    user.type?.visit(visitor);
  }
  return [...problems.values()];
}

function findModule(reflection) {
  const isDone = reflection === undefined || reflection.kindOf(ReflectionKind.Module);
  return isDone ? reflection : findModule(reflection.parent);
}

function findExports({ children = [] }) {
  return children.map((child) => (child.isReference() ? child.getTargetReflectionDeep() : child));
}

function isCalled(type) {
  const hasMethods = type.children?.some((member) => member.kindOf(ReflectionKind.Method));
  return type.kindOf(ReflectionKind.Class) || hasMethods || OPTION_TYPE.test(type.name);
}

/** An inherited member is checked in its base type. A constructor without parameters needs no explanation. */
function isOwnMember({ inheritedFrom, kind, signatures }) {
  if (inheritedFrom !== undefined) return false;
  return kind !== ReflectionKind.Constructor || signatures[0].parameters?.length > 0;
}

/** TypeDoc attaches the comment of a function or an accessor to its signatures. */
function hasComment(reflection) {
  const { signatures = [] } = reflection.type?.declaration ?? {};
  return [reflection, ...reflection.getAllSignatures(), ...signatures].some((each) =>
    each.hasComment(),
  );
}

function fixFor({ kind }) {
  return kind === ReflectionKind.Module
    ? "Start its file with one that ends in @module."
    : "Describe what a caller needs to know: units, ownership, errors or the order of calls.";
}
