/**
 * Returns an SQL expression for the name of a virtual generated column that a trigger's query reads from the row
 * `changed`, or NULL if the query reads none. Such columns exist from PostgreSQL 18, and are NULL in a trigger.
 *
 * The expression finds `changed.name`, and `'name'` next to a whole row, as in `to_jsonb(changed) ->> 'name'`. It
 * inspects the text, because PostgreSQL records no dependencies for the body of a trigger's function.
 *
 * @param table An SQL expression for the table's OID.
 * @param query An SQL expression for the text that contains the query.
 */
export const virtualColumnSql = (table: string, query: string): string => String.raw`(
    select min(quote_ident(attname)) from pg_attribute
    where attrelid = ${table} and attgenerated = 'v' and not attisdropped and (
      attname in (
        select (parse_ident(captures[1], false))[1]
        from regexp_matches(${query}, $re$\mchanged["\s)]*\.\s*("(?:[^"]|"")+"|[[:alpha:]_][\w$]*)$re$, 'gi') as captures
      )
      or ${query} ~* $re$\(\s*changed(\.\*)?\s*\)$re$ and strpos(${query}, quote_literal(attname)) > 0
    )
  )`;
