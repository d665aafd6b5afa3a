/** The database of a ticket at each site. */
import { DATABASE_HEADS, databaseCells } from '../ring/view/database-table.ts';
import type { SiteDatabase } from '../ring/view/databases.ts';
import { useNamed } from './ring-map.tsx';

export function Databases({
  ticket,
  rows,
}: {
  readonly ticket: string;
  readonly rows: readonly SiteDatabase[];
}) {
  const named = useNamed();
  return (
    <div class="databases" role="group" tabIndex={0} aria-label={`Database of ${ticket}`}>
      <table>
        <thead>
          <tr>
            {DATABASE_HEADS.map((head) => (
              <th key={head} scope="col">
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.site}>
              {databaseCells({ ...row, site: named(row.site) }).map((cell, index) => (
                <td key={DATABASE_HEADS[index]}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
