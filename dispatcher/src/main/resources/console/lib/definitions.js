import { allPages, call } from './api.js';

/**
 * Lists the definitions that the caller may describe, without their YAML texts.
 * @param {{kind?: string, withStatus?: boolean}} request
 * @param {AbortSignal} signal
 */
export function listDefinitions(request, signal) {
  return allPages(
    (pageToken) =>
      call(
        'byssus.definitions.v1.DefinitionService/ListDefinitions',
        { ...request, withoutYaml: true, pageToken },
        signal,
      ),
    (response) => response.definitions,
  );
}
