import { parseSync } from "@swc/core";

/**
 * A node of swc's syntax tree, with the properties that are used here. Its type determines which properties are
 * present.
 */
interface Node {
  readonly type: string;
  readonly span: Span;
  readonly value?: string;
  readonly kind?: string;
  readonly accessibility?: string;
  readonly optional?: boolean;
  readonly isOptional?: boolean;
  readonly id?: Node;
  readonly key?: Node;
  readonly typeName?: Node;
  readonly typeAnn?: Node;
  readonly typeAnnotation?: Node;
  readonly returnType?: Node;
  readonly function?: Node;
  readonly types?: readonly Node[];
  readonly members?: readonly Node[];
  readonly elemTypes?: readonly Node[];
  readonly body?: readonly Node[];
}

interface Span {
  readonly start: number;
  readonly end: number;
}

interface Edit extends Span {
  readonly text: string;
}

/** The member names of unions and constants, keyed by their location in the declarations. */
export type KnownMembers = ReadonlyMap<string, ReadonlySet<string>>;

/**
 * The types that applications receive and pass back but never construct. These types may gain required members, whereas
 * a type that applications construct may only gain optional members.
 */
export const MADE_BY_LIBRARIES = [
  "Replica",
  "Transaction",
  "Identity",
  "Certificate",
  "DeclaredKind",
  "RowSearch",
  "RowKey",
  "SentRows",
  "Database",
  "Constraints",
  "Renewal",
];

/**
 * The types that are compared by name. The compiler cannot compare two copies of `TotalsRow`, because its keys are
 * computed from type parameters. `totals-program.ts` uses that type instead.
 */
const COMPARED_BY_NAME = [...MADE_BY_LIBRARIES, "TotalsRow"];

/** The exported lists that grow with a protocol. */
const GROWING_LISTS = [".FEATURES", ".REJECTION_CODES"];

/** The exported limits that have been raised since a release. */
const RAISED_LIMITS = [
  ".MEMBERS_MAX",
  ".STATEMENTS_MAX",
  ".PROTOCOL_LIMITS.requestBytesMax",
  ".PROTOCOL_LIMITS.partsMax",
];

/** The declarations of one file, for comparison with another version. */
export class ComparableDeclarations {
  readonly #source: Buffer;
  readonly #nodes: (readonly [node: Node, place: string])[] = [];
  /**
   * The position at which this file starts. swc's positions are byte offsets that continue from the previously parsed
   * file.
   */
  readonly #start: number;

  static readonly #byText = new Map<string, ComparableDeclarations>();

  /** Parses a file only once, because most files are the same in several packages and releases. */
  static of(text: string): ComparableDeclarations {
    const parsed = ComparableDeclarations.#byText.get(text) ?? new ComparableDeclarations(text);
    ComparableDeclarations.#byText.set(text, parsed);
    return parsed;
  }

  private constructor(text: string) {
    // Prepend a statement, because swc's starting position is the first token after any leading comment.
    const marked = `export {};\n${text}`;
    this.#source = Buffer.from(marked);
    const tree = parseSync(marked, { syntax: "typescript" }) as unknown as Node;
    this.#start = tree.span.start;
    this.#collect(tree, "");
  }

  unions(): KnownMembers {
    const known = new Map<string, ReadonlySet<string>>();
    this.#visit((node, place) => {
      if (node.type === "TsUnionType")
        known.set(place, new Set(node.types?.map((member) => this.#nameOf(member) ?? "")));
      if (node.type === "TsTupleType")
        known.set(`${place}[]`, new Set(node.elemTypes?.map((one) => this.#textOf(one))));
      if (node.type === "VariableDeclarator") known.set(place, new Set(constantMembers(node).map(keyOf)));
    });
    return known;
  }

  /**
   * Returns the declarations in a form that the compiler can compare with a release:
   *
   * - New members of unions and constants are removed, because unions may grow and a constant's keys may form a union.
   * - New items are removed from the lists in `GROWING_LISTS`.
   * - A limit in `RAISED_LIMITS` becomes a `number`.
   * - The title of a problem becomes a `string`, because it is a message for people.
   * - Methods become properties, so that their parameters are checked contravariantly.
   * - The types in `COMPARED_BY_NAME` are compared by name.
   * - Private and protected members are removed, because they would make any two classes incompatible.
   */
  text(released: Pick<KnownMembers, "get">): string {
    const edits: Edit[] = [];
    const formerNames = this.#formerNames();
    this.#visit((node, place) => {
      if (node.type === "TsUnionType") {
        const formerPlace = place.replace(/\w+/, (name) => formerNames.get(name) ?? name);
        this.#dropFromUnion(node, released.get(place) ?? released.get(formerPlace), edits);
      }
      for (const member of constantMembers(node))
        if (released.get(place)?.has(keyOf(member)) === false) edits.push({ ...member.span, text: "" });
      if (node.type === "TsTupleType" && GROWING_LISTS.includes(place)) {
        const features = node.elemTypes?.map((one) => this.#textOf(one)) ?? [];
        const kept = features.filter((feature) => released.get(`${place}[]`)?.has(feature) ?? true);
        edits.push({ ...node.span, text: `[${kept.join(", ")}]` });
      }
      if (node.type === "VariableDeclarator" && RAISED_LIMITS.includes(place))
        edits.push({ ...node.span, text: `${node.id?.value}: number` });
      if (node.type === "TsLiteralType" && RAISED_LIMITS.includes(place)) edits.push({ ...node.span, text: "number" });
      if (node.type === "TsLiteralType" && /^\.PROBLEMS\.\w+\.title$/.test(place))
        edits.push({ ...node.span, text: "string" });
      const { body = [], members = [], typeName } = node;
      if (node.type === "TsTypeReference" && COMPARED_BY_NAME.includes(typeName?.value ?? ""))
        edits.push({ ...node.span, text: `{ readonly madeBy: "${typeName?.value}" }` });
      if (node.type === "TsTypeLiteral") methodsAsProperties(members, edits);
      if (node.type === "TsInterfaceBody") methodsAsProperties(body, edits);
      if (node.type !== "ClassDeclaration") return;
      for (const { span } of body.filter(isPrivate)) edits.push({ ...span, text: "" });
      methodsAsProperties(
        body.filter((member) => !isPrivate(member)),
        edits,
      );
    });
    return this.#edited(edits);
  }

  /** Maps each new type name to its deprecated name, using aliases of the form `type Old = New`. */
  #formerNames(): ReadonlyMap<string, string> {
    const names = new Map<string, string>();
    this.#visit(({ type, id, typeAnnotation }) => {
      const former = id?.value;
      const name = typeAnnotation?.typeName?.value;
      if (type === "TsTypeAliasDeclaration" && former !== undefined && name !== undefined) names.set(name, former);
    });
    return names;
  }

  #dropFromUnion({ types = [], span }: Node, known: ReadonlySet<string> | undefined, edits: Edit[]): void {
    // If a released member's name is missing, it may have been renamed. Leave the union intact, so that the compiler
    // compares it structurally.
    const names = new Set(types.map((member) => this.#nameOf(member) ?? ""));
    if ([...(known ?? [])].some((name) => !names.has(name))) return;
    const isKept = (name: string | undefined): boolean => name === undefined || known === undefined || known.has(name);
    const kept = types.filter((member) => isKept(this.#nameOf(member)));
    if (kept.length === 0 || kept.length === types.length) return;
    edits.push({ ...span, text: kept.map((member) => this.#textOf(member)).join(" | ") });
  }

  /** Returns the name of a union member: a type name, a literal, or the literals in an object type. */
  #nameOf(member: Node): string | undefined {
    if (member.type === "TsLiteralType" || member.type === "TsTypeReference") return this.#textOf(member);
    if (member.type !== "TsTypeLiteral") return undefined;
    const { members = [] } = member;
    const literals = members.filter(
      (one) => !one.optional && one.typeAnnotation?.typeAnnotation?.type === "TsLiteralType",
    );
    return literals.length === 0 ? undefined : literals.map((one) => this.#textOf(one)).join();
  }

  #textOf({ span }: Node): string {
    return this.#source.toString("utf8", span.start - this.#start, span.end - this.#start);
  }

  /** Calls `see` for each node, with a path made of the names of the enclosing declarations and members. */
  #visit(see: (node: Node, place: string) => void): void {
    for (const [node, place] of this.#nodes) see(node, place);
  }

  #collect(node: Node, outer: string): void {
    const name = node.id?.value ?? node.key?.value;
    const place = name === undefined ? outer : `${outer}.${name}`;
    this.#nodes.push([node, place]);
    for (const [member, child] of Object.entries(node)) {
      if (typeof child !== "object") continue;
      for (const [at, one] of (Array.isArray(child) ? child : [child]).entries())
        if (isNode(one)) this.#collect(one, member === "params" ? `${place}(${at})` : place);
    }
  }

  #edited(edits: readonly Edit[]): string {
    const pieces: Buffer[] = [];
    let done = 0;
    for (const { start, end, text } of [...edits].sort((a, b) => a.start - b.start || b.end - a.end)) {
      // Skip an edit that falls inside text that an earlier edit has already replaced.
      if (start - this.#start < done) continue;
      pieces.push(this.#source.subarray(done, start - this.#start), Buffer.from(text));
      done = end - this.#start;
    }
    return Buffer.concat([...pieces, this.#source.subarray(done)]).toString();
  }
}

/**
 * Returns whether a value is a syntax node. For some parameters, the source span is stored on the binding pattern
 * instead of the node itself.
 */
const isNode = (one: unknown): one is Node => {
  const { span, pat } = Object(one) as { readonly span?: Span; readonly pat?: { readonly span?: Span } };
  return (span ?? pat?.span) !== undefined;
};

/** Returns the members of a constant that has an explicit object type. */
const constantMembers = ({ type, id }: Node): readonly Node[] =>
  type === "VariableDeclarator" ? (id?.typeAnnotation?.typeAnnotation?.members ?? []) : [];

const keyOf = ({ key }: Node): string => key?.value ?? "";

const isPrivate = ({ type, accessibility }: Node): boolean =>
  type === "PrivateProperty" || accessibility === "private" || accessibility === "protected";

const methodsAsProperties = (members: readonly Node[], edits: Edit[]): void => {
  const isMethod = ({ type, kind }: Node): boolean =>
    type === "TsMethodSignature" || (type === "ClassMethod" && kind === "method");
  const methods = members.filter(isMethod);
  for (const { key, optional, isOptional, typeAnn, function: body } of methods) {
    const result = typeAnn ?? body?.returnType;
    // Overloaded methods stay methods, because a property has only one type.
    if (!result || !key || methods.filter((other) => other.key?.value === key.value).length > 1) continue;
    const mark = optional || isOptional ? "?" : "";
    edits.push({ start: key.span.end, end: key.span.end + mark.length, text: `${mark}: ` });
    edits.push({ start: result.span.start, end: result.span.start + 1, text: " =>" });
  }
};
