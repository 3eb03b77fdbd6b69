/** Matches a comment, a string or a statement of the trigger itself, so that the search continues behind it. */
const SKIPPED = String.raw`--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/|'[^']*'|changed record;|changed :=`;
/** Matches `changed.name`, and captures the identifier. */
const FIELD = String.raw`\mchanged["\s)]*\.\s*("(?:[^"]|"")+"|[[:alpha:]_][\w$]*)`;
/** Matches and captures any other use of the row, such as `to_jsonb(changed)`. */
const WHOLE_ROW = String.raw`(?<!\.)\m(changed)\M`;

/**
 * Returns an SQL expression for the name of a virtual generated column that a trigger's query may read from the row
 * `changed`, or NULL if the query reads none. Such columns exist from PostgreSQL 18, and are NULL in a trigger.
 *
 * Only `changed.name` with the name of another column is known to be safe. The expression inspects the text, because
 * PostgreSQL records no dependencies for the body of a trigger's function.
 *
 * @param table An SQL expression for the table's OID.
 * @param query An SQL expression for the text that contains the query.
 */
export const virtualColumnSql = (table: string, query: string): string => `(
    select min(quote_ident(generated.attname)) from pg_attribute as generated
    where generated.attrelid = ${table} and generated.attgenerated = 'v' and not generated.attisdropped and exists (
      select from regexp_matches(${query}, concat_ws('|',
        $re$${SKIPPED}$re$,
        $re$${FIELD}$re$,
        $re$${WHOLE_ROW}$re$), 'gi') as captures
        left join pg_attribute as named
          on named.attrelid = generated.attrelid and named.attname = (parse_ident(captures[1], false))[1]
      where coalesce(captures[1], captures[2]) is not null and (named.attnum is null or named.attnum = generated.attnum)
    )
  )`;
