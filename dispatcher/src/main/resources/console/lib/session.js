import { Cell } from './cell.js';

const LEVELS = ['DESCRIBE', 'READ', 'WRITE', 'MANAGE'];

/** The caller. It is set before any page is rendered. */
export const identity = new Cell(/** @type {byssus.access.v1.WhoAmIResponse | undefined} */ (undefined));

/**
 * Whether the caller's roles grant a permission. Pages use this to omit what would fail; the dispatcher enforces it.
 * @param {'DESCRIBE' | 'READ' | 'WRITE' | 'MANAGE'} level
 * @param {string} resource `cluster`, or TYPE/NAME
 */
export function may(level, resource) {
  const caller = identity.value;
  if (!caller) return false;
  if (caller.mode !== 'enforce' || caller.admin) return true;
  return caller.roles.some((role) =>
    role.grants.some((grant) => LEVELS.indexOf(grant.level) >= LEVELS.indexOf(level) && covers(grant.resource, resource)),
  );
}

/**
 * @param {string} pattern
 * @param {string} resource
 */
function covers(pattern, resource) {
  if (!pattern.endsWith('*')) return pattern === resource;
  return resource.startsWith(pattern.slice(0, -1)) && resource.includes('/_') === pattern.includes('/_');
}
