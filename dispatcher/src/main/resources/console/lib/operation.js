import { ApiError, stream } from './api.js';
import { useState } from './preact.js';
import { useQuery } from './query.js';

/**
 * Polls one operation until it ends. A browser has few connections to a host, so the stream is closed after the current state.
 * @param {string} id
 */
export function useOperation(id) {
  const [endedId, setEndedId] = useState('');
  return useQuery(
    async (signal) => {
      for await (const { operation } of stream(
        'byssus.operations.v1.OperationService/WatchOperation',
        { id },
        signal,
      )) {
        if (operation && operation.state !== 'RUNNING') setEndedId(id);
        if (operation) return operation;
      }
      throw new ApiError('unavailable', `The dispatcher did not return operation ${id}.`);
    },
    [id],
    endedId === id ? undefined : 1000,
  );
}
