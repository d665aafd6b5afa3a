/** The database of a ticket at each site. */
import { databaseTable } from '../ring/view/database-table.ts';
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
  const table = databaseTable(rows.map((row) => ({ ...row, site: named(row.site) })));
  return (
    <div class="databases" role="group" tabIndex={0} aria-label={`Database of ${ticket}`}>
      <table>
        <thead>
          <tr>
            {table.heads.map((head) => (
              <th key={head} scope="col">
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {table.rows.map((cells) => (
            <tr key={cells[0]}>
              {cells.map((cell, index) => (
                <td key={table.heads[index]}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
