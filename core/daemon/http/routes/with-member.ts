/** Adds the routes that need a running member. */
import { addChangeRoutes } from './grant-and-revoke.ts';
import { addDrillRoutes } from './drills.ts';
import { addClusterRoutes } from './cluster.ts';
import { addEventRoute } from './events.ts';
import { addMoveRoutes } from './moves.ts';
import { addPageRoutes } from './page-and-login.ts';
import { addReloadRoutes } from './reload.ts';
import { addReportRoutes } from './reports.ts';
import { addHistoryRoutes, addRingRoutes } from './ring.ts';
import { addServiceRoutes } from './services.ts';
import type { RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';
import { addSecurityRoutes } from './security.ts';

export function addMemberRoutes(app: RoutedApp, world: ApiWorld, snapshotMs: number): void {
  addRingRoutes(app, world, snapshotMs);
  addServiceRoutes(app, world);
  addReportRoutes(app, world, snapshotMs);
  addHistoryRoutes(app, world);
  addChangeRoutes(app, world);
  addMoveRoutes(app, world);
  addDrillRoutes(app, world);
  addEventRoute(app, world);
  addReloadRoutes(app, world);
  addPageRoutes(app, world);
  addClusterRoutes(app, world);
  addSecurityRoutes(app, world);
}
