# One pipeline of WrongAnswerTest. Reader has the query that each result must equal.
apiVersion: byssus/v1
kind: ChangeSource
metadata: {name: $name}
spec:
  $connection
  tables: [$name.*]
  maskColumns: [$name.orders.secret, $name.bans.secret]
---
apiVersion: byssus/v1
kind: Sink
metadata: {name: $name}
spec: {from: $name, tables: [$name.accounts, $name.orders, $name.bans]}
---
apiVersion: byssus/v1
kind: View
metadata: {name: $name-whole-row-view}
spec: {from: $name, table: $name.orders, atomicity: transaction}
---
apiVersion: byssus/v1
kind: View
metadata: {name: $name-transaction-view}
spec:
  from: $name
  table: $name.accounts
  atomicity: transaction
  joins:
    - {name: orders, many: $name.orders, by: account_id}
    - {name: ban, one: $name.bans, by: id}
  having: size(row.ban) == 0 || row.ban.severity < 1
  document:
    name: row.name
    total: sum(row.orders.map(o, o.amount))
    shares: sum(row.orders.map(o, o.amount / o.parts))
---
apiVersion: byssus/v1
kind: View
metadata: {name: $name-row-view}
spec:
  from: $name
  table: $name.orders
  atomicity: row
  where: row.amount / row.parts > 0
  joins:
    - {name: account, one: $name.accounts, by: account_id}
    - {name: ban, one: $name.bans, by: account_id}
  having: size(row.ban) == 0 || row.ban.severity < 1
  document: {amount: row.amount, state: row.state, name: row.account.name, letters: size(row.note)}
  indexes: [{name: state, by: state, orderBy: {amount: number}}]
---
apiVersion: byssus/v1
kind: Aggregate
metadata: {name: $name-transaction-aggregate}
spec:
  from: $name
  table: $name.orders
  atomicity: transaction
  by: row.account_id
  values:
    - {name: total, compute: sum, of: row.amount}
    - {name: shares, compute: sum, of: row.amount / row.parts}
    - {name: discounts, compute: sum, of: row.discount}
---
apiVersion: byssus/v1
kind: Aggregate
metadata: {name: $name-row-aggregate}
spec:
  from: $name
  table: $name.orders
  atomicity: row
  by: row.account_id
  values:
    - {name: total, compute: sum, of: row.amount}
    - {name: shares, compute: sum, of: row.amount / row.parts}
    - {name: discounts, compute: sum, of: row.discount}
---
apiVersion: byssus/v1
kind: Segment
metadata: {name: $name-segment}
spec:
  from: $name
  table: $name.orders
  atomicity: transaction
  user: row.account_id
  while: row.state == 'open' && row.amount / row.parts > 0
---
apiVersion: byssus/v1
kind: View
metadata: {name: $name-chain}
spec:
  from: $name
  table: $name.accounts
  atomicity: transaction
  joins: [{name: totals, one: Aggregate/$name-transaction-aggregate, by: id}]
  document: {name: row.name, twice: row.totals.total * 2, shares: row.totals.shares}
---
apiVersion: byssus/v1
kind: Sink
metadata: {name: $name-cache}
spec:
  from: $name
  tables: [$name.orders]
  redis: {address: "127.0.0.1:$redis", mode: write, key: "'$name-cache:' + key.id"}
---
apiVersion: byssus/v1
kind: Sink
metadata: {name: $name-copy-webhook}
spec:
  from: $name
  tables: [$name.orders]
  webhook: {url: "$COPY_WEBHOOK", secretFile: hook, replay: true}
---
apiVersion: byssus/v1
kind: Sink
metadata: {name: $name-table-webhook}
spec:
  from: $name
  tables: [$name.orders]
  webhook: {url: "$TABLE_WEBHOOK", secretFile: hook, body: {amount: row.amount, state: row.state}}
---
apiVersion: byssus/v1
kind: Sink
metadata: {name: $name-view-webhook}
spec:
  from: View/$name-transaction-view
  webhook: {url: "$VIEW_WEBHOOK", secretFile: hook}
