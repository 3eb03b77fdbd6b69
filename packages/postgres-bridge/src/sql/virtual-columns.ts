/** Matches a comment or a string, so that the search continues behind it. */
const SKIPPED = String.raw`--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/|'[^']*'`;
/** Matches `changed.name`, and captures the identifier. */
const FIELD = String.raw`\mchanged["\s)]*\.\s*("(?:[^"]|"")+"|[[:alpha:]_][\w$]*)`;
/** Matches the end of `to_jsonb(changed) ->> 'name'`, and captures the key. */
const JSON_KEY = String.raw`\(\s*changed(?:\.\*)?\s*\)(?:::jsonb?|[\s)])*->>?\s*'([^']*)'`;

/**
 * Returns an SQL expression for the name of a virtual generated column that a trigger's query reads from the row
 * `changed`, or NULL if the query reads none. Such columns exist from PostgreSQL 18, and are NULL in a trigger.
 *
 * The expression finds `changed.name` and `to_jsonb(changed) ->> 'name'`, outside comments and strings. It inspects the
 * text, because PostgreSQL records no dependencies for the body of a trigger's function.
 *
 * @param table An SQL expression for the table's OID.
 * @param query An SQL expression for the text that contains the query.
 */
export const virtualColumnSql = (table: string, query: string): string => `(
    select min(quote_ident(attname)) from pg_attribute
    where attrelid = ${table} and attgenerated = 'v' and not attisdropped and attname in (
      select coalesce((parse_ident(captures[1], false))[1], captures[2])
      from regexp_matches(${query}, concat_ws('|',
        $re$${SKIPPED}$re$,
        $re$${FIELD}$re$,
        $re$${JSON_KEY}$re$), 'gi') as captures
    )
  )`;
