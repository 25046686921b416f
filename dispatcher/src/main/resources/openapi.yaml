# The routing table of the plain HTTP API, which is served as /v1/openapi.json.
# x-rpc is the method that an operation calls. Outside KvService, each parameter sets the request's field of the same name,
# and x-json lists the response's fields that contain JSON. A path's x-id-suffix is appended to the operationId of its operations.
openapi: 3.1.0
info:
  title: Byssus
  version: v1
  description: Records, documents, signals and changes. Every operation has the permissions, quotas and limits of the RPC in its x-rpc.
servers: [{url: ..}]
security: [{}, {token: []}]
components:
  securitySchemes:
    token: {type: http, scheme: bearer}
  schemas:
    Error:
      type: object
      properties:
        code: &text {type: string}
        message: *text
        details: {type: array, description: 'google.rpc details; the ErrorInfo has the stable reason in debug.reason', items: &object {type: object}}
    Changes:
      type: object
      properties:
        changes:
          type: array
          items:
            type: object
            description: byssus.changes.v1.Change
            properties:
              kind: {enum: [WRITTEN, DELETED, TRUNCATED, SNAPSHOT_ENDED]}
              table: *text
              key: &row {type: [object, 'null']}
              before: *row
              after: *row
              commitMs: &number {type: integer, format: int64}
              snapshot: &flag {type: boolean}
              replayed: *flag
        warnings: &texts {type: array, items: *text}
  parameters:
    namespace: &namespace {name: namespace, in: path, required: true, schema: *text}
    view: &view {name: view, in: path, required: true, schema: *text}
    partitionKey: &partitionKey {name: partitionKey, in: path, required: true, schema: *text}
    sortKey: &sortKey {name: sortKey, in: path, required: true, schema: *text, x-rest: true}
    anyPartitionKey: &anyPartitionKey {name: partitionKey, in: query, required: true, schema: *text}
    anySortKey: &anySortKey {name: sortKey, in: query, schema: *text}
    consistency: &consistency {name: consistency, in: query, schema: {enum: [eventual, session, linearizable]}}
    after: &after {name: after, in: query, schema: *texts, description: 'Waits for database commits first: now, or SOURCE=POSITION'}
    maxResultAgeMs: &maxAge {name: maxResultAgeMs, in: query, schema: *number, description: 'Fails with RESULT_TOO_OLD if the result is older than this, or its age is unknown'}
    ttl: &ttl {name: ttlSeconds, in: query, schema: *number}
    version: &version {name: version, in: query, schema: *number, description: Required in a VERSION namespace}
    limit: &limit {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
    reverse: &reverse {name: reverse, in: query, schema: *flag}
    from: &from {name: from, in: query, schema: *text, description: Included}
    to: &to {name: to, in: query, schema: *text, description: Excluded}
    pageToken: &pageToken {name: pageToken, in: query, schema: *text, description: The previous page's nextPageToken}
    names: &names {name: names, in: query, required: true, schema: *texts, description: Definitions}
    keyPrefix: &keyPrefix {name: keyPrefix, in: query, schema: *text}
    start: &start {name: start, in: query, schema: {enum: [earliest, latest], default: earliest}}
    cursor: &cursor {name: cursor, in: query, schema: *text, description: The id of an event; Last-Event-ID overrides it}
    lastEventId: &lastEventId {name: Last-Event-ID, in: header, schema: *text}
    session: &session {name: X-Byssus-Session, in: header, schema: *text, description: The last one that a response had}
    idempotencyKey: &idempotencyKey {name: Idempotency-Key, in: header, schema: {type: string, maxLength: 255}}
    ifMatch: &ifMatch {name: If-Match, in: header, schema: *text, description: 'ETags, of which one must be current, or * if the record must exist'}
    ifNoneMatch: &ifNoneMatch {name: If-None-Match, in: header, schema: *text, description: 'ETags for a read; * for a write'}
  responses:
    Error: &error
      description: An error
      headers: {Retry-After: {schema: *number, description: 'With the statuses 429 and 503, the seconds to wait'}}
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    Written: &written
      description: The write is applied
      headers: &headers {ETag: {schema: *text}, X-Byssus-Session: {schema: *text}, Idempotency-Key: {schema: *text}}
    Events: &events
      description: Server-sent events. Each has a cursor as its id, and Changes as its data, which is empty in the event "heartbeat". The event "failure" has an Error.
      content: {text/event-stream: {schema: *text}}
paths:
  /v1/namespaces/{namespace}/records/{partitionKey}:
    parameters: [*namespace, *partitionKey]
    get: &get
      operationId: getRecord
      summary: Read a record's value
      x-rpc: byssus.kv.v1.KvService/Get
      parameters: [*consistency, *after, *maxAge, *session, *ifMatch, *ifNoneMatch]
      responses:
        '200':
          description: The value
          headers:
            ETag: {schema: *text}
            X-Byssus-Session: {schema: *text}
            X-Byssus-Age-Ms: {schema: *number, description: 'The replica had every write that is older than this'}
            X-Byssus-Result-Age-Ms: &resultAge {schema: *number, description: 'The results of a definition include every commit and event that is older than this'}
            X-Byssus-Result-Condition: &resultCondition {schema: *text, description: 'A code such as COLUMN_MISSING, if the results are not current or not complete'}
            X-Byssus-Result-Reason: &resultReason {schema: *text, description: 'The cause of that condition, percent-encoded'}
          content: &value {application/octet-stream: {schema: {type: string, format: binary}}}
        '304': &unchanged {description: The ETag is current}
        '404': *error
        '412': *error
        default: *error
    put: &put
      operationId: putRecord
      summary: Set a record's value
      x-rpc: byssus.kv.v1.KvService/Put
      parameters: [*ttl, *version, *session, *idempotencyKey, *ifMatch, *ifNoneMatch]
      requestBody: {content: *value}
      responses: &writeResponses {'204': *written, '409': *error, '412': *error, default: *error}
    delete: &delete
      operationId: deleteRecord
      summary: Delete a record
      x-rpc: byssus.kv.v1.KvService/Delete
      parameters: [*version, *session, *idempotencyKey, *ifMatch]
      responses: *writeResponses
    post: &increment
      operationId: incrementRecord
      summary: Add to a record's number
      x-rpc: byssus.kv.v1.KvService/Increment
      parameters: [{name: increment, in: query, required: true, schema: *number}, *ttl, *session, *idempotencyKey, *ifMatch, *ifNoneMatch]
      responses:
        '200': {description: The sum, headers: *headers, content: {application/json: {schema: *number}}}
        '409': *error
        '412': *error
        default: *error
  /v1/namespaces/{namespace}/records/{partitionKey}/{sortKey}:
    {x-id-suffix: WithSortKey, parameters: [*namespace, *partitionKey, *sortKey], get: *get, put: *put, delete: *delete, post: *increment}
  /v1/namespaces/{namespace}/records:
    {x-id-suffix: ByQuery, parameters: [*namespace, *anyPartitionKey, *anySortKey], get: *get, put: *put, delete: *delete, post: *increment}
  /v1/namespaces/{namespace}/partitions/{partitionKey}:
    parameters: [*namespace, *partitionKey]
    get: &scan
      operationId: scanPartition
      summary: Read a page of a partition's records
      x-rpc: byssus.kv.v1.KvService/MultiScan
      parameters: [{name: prefix, in: query, schema: *text}, *from, *to, *reverse, *limit, *pageToken, *consistency, *after, *maxAge, *session]
      responses:
        '200':
          description: A key or value that is not UTF-8 is in the field with the suffix Base64
          headers: &age {X-Byssus-Result-Age-Ms: *resultAge, X-Byssus-Result-Condition: *resultCondition, X-Byssus-Result-Reason: *resultReason}
          content:
            application/json:
              schema:
                type: object
                properties:
                  records:
                    type: array
                    items:
                      type: object
                      properties: {sortKey: *text, sortKeyBase64: *text, value: *text, valueBase64: *text, version: *text, expiresMs: *number}
                  nextPageToken: *text
        default: *error
  /v1/namespaces/{namespace}/partitions: {x-id-suffix: ByQuery, parameters: [*namespace, *anyPartitionKey], get: *scan}
  /v1/views/{view}/documents/{partitionKey}:
    parameters: [*view, *partitionKey]
    get: &document
      operationId: getDocument
      summary: Read a document
      x-rpc: byssus.kv.v1.KvService/Get
      parameters: [*consistency, *after, *maxAge, *ifMatch, *ifNoneMatch]
      responses:
        '200': {description: The document, headers: *age, content: {application/json: {schema: *object}}}
        '304': *unchanged
        '404': *error
        '412': *error
        default: *error
  /v1/views/{view}/documents/{partitionKey}/{sortKey}: {x-id-suffix: WithSortKey, parameters: [*view, *partitionKey, *sortKey], get: *document}
  /v1/views/{view}/documents: {x-id-suffix: ByQuery, parameters: [*view, *anyPartitionKey, *anySortKey], get: *document}
  /v1/views/{view}/indexes/{index}:
    parameters: [*view, {name: index, in: path, required: true, schema: *text}]
    get:
      operationId: findDocuments
      summary: Query an index
      x-rpc: byssus.views.v1.ViewService/QueryIndex
      x-json: [json]
      parameters:
        - {name: by, in: query, schema: *texts, description: "A value for each 'by' field, up to 1,000 times"}
        - *from
        - {name: above, in: query, schema: *text, description: Excluded}
        - *to
        - {name: through, in: query, schema: *text, description: Included}
        - {name: filter, in: query, schema: *text, description: A CEL condition over doc and params}
        - {name: params, in: query, schema: *text, description: A JSON object}
        - {name: scanLimit, in: query, schema: {type: integer, minimum: 1, maximum: 10000}, description: Documents to read at most}
        - *reverse
        - *limit
        - *pageToken
        - *after
        - *maxAge
      responses:
        '200':
          description: A page; it is the last if nextPageToken is empty
          headers: *age
          content:
            application/json:
              schema:
                type: object
                properties:
                  documents: {type: array, items: {type: object, properties: {partitionKey: *text, sortKey: *text, json: *object}}}
                  nextPageToken: *text
                  scanLimitReached: {type: boolean}
        default: *error
  /v1/views/{view}/changes:
    parameters: [*view]
    get:
      operationId: watchDocuments
      summary: Follow a view's documents
      x-rpc: byssus.views.v1.ViewService/WatchDocuments
      x-json: [key, before, after]
      parameters: [*keyPrefix, *start, *cursor, *lastEventId]
      responses: {'200': *events, default: *error}
  /v1/changes/{source}:
    parameters: [{name: source, in: path, required: true, schema: *text, x-rest: true, description: 'A change source, or KIND/NAME'}]
    get:
      operationId: subscribe
      summary: Follow changes
      x-rpc: byssus.changes.v1.ChangeService/Subscribe
      x-json: [key, before, after]
      parameters: [{name: tables, in: query, schema: *texts}, *keyPrefix, *start, *cursor, *lastEventId]
      responses: {'200': *events, default: *error}
  /v1/signals:
    get:
      operationId: querySignals
      summary: Read users' signals, sessions or segments
      x-rpc: byssus.signals.v1.SignalService/Query
      x-json: [value]
      parameters:
        - *names
        - {name: users, in: query, required: true, schema: *texts}
        - {name: fromMs, in: query, schema: *number}
        - {name: toMs, in: query, schema: *number}
        - {name: latest, in: query, schema: *number}
        - {name: filter, in: query, schema: *text, description: A CEL expression}
        - *after
        - *maxAge
      responses:
        '200':
          description: One entry for each name and user
          headers: *age
          content:
            application/json:
              schema:
                type: object
                properties:
                  results:
                    type: array
                    items:
                      type: object
                      properties:
                        name: *text
                        user: *text
                        results: {type: array, items: {type: object, properties: {timeMs: *number, id: *text, value: *object}}}
                        more: *flag
                  warnings: *texts
        default: *error
  /v1/topics/{topic}/events:
    post:
      operationId: sendEvents
      summary: Write up to 1,000 events to a topic that a definition reads
      x-rpc: byssus.signals.v1.SignalService/SendEvents
      parameters: [{name: topic, in: path, required: true, schema: *text}, *idempotencyKey]
      requestBody:
        required: true
        content:
          application/json: {schema: {oneOf: [*object, {type: array, items: *object}]}}
          application/x-ndjson: {schema: *text}
      responses:
        '204': {description: All events are stored}
        default: *error
  /v1/aggregates:
    get:
      operationId: getAggregates
      summary: Read the values of aggregates
      x-rpc: byssus.signals.v1.SignalService/GetValues
      x-json: [values]
      parameters: [*names, {name: keys, in: query, required: true, schema: *texts}, *after, *maxAge]
      responses:
        '200':
          description: One entry for each name and key
          headers: *age
          content:
            application/json:
              schema:
                type: object
                properties:
                  results: {type: array, items: {type: object, properties: {name: *text, key: *text, values: *object, stale: *flag}}}
        default: *error
