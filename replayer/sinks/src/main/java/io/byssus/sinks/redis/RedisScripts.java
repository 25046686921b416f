package io.byssus.sinks.redis;

/**
 * The Lua scripts that change rows. Decision 0071 has the reasons for their rules.
 *
 * <p>Both take the KEYS term, sorted set and rows. ARGV begins with the token of the caller's term
 * (empty if the sink has none), the sink's name, how long to remember a deletion, this cluster's
 * tag, and the tags that it may overwrite between bars. Both return nil without a change if the
 * caller's term has ended.
 *
 * <p>All scripts use only the commands that earlier releases used, because a sink's Redis user may
 * be limited to those.
 */
final class RedisScripts {
  private static final String PRELUDE =
      """
      if (redis.call('HMGET', KEYS[1], 'token')[1] or '') ~= ARGV[1] then
        return nil
      end
      local function stamp(token)
        return token == '' and '' or ARGV[2] .. ':' .. token
      end
      local function read(key)
        return redis.pcall('HMGET', key, 'version', 'owner', 'cluster', 'term')
      end
      local function foreign(found)
        return found[1] and #found[1] == 30
          and not string.find(ARGV[5], '|' .. (found[3] or '') .. '|', 1, true)
      end
      """;

  /**
   * Further ARGV: the term's field with the version up to which the partition was swept, then
   * version, row and owner each. An empty row is a deletion, and an empty owner stands for
   * whichever row has the name. Fails without a change if another cluster wrote one of the rows; a
   * sweep skips such a row. Returns the positions, from 1, of the rows that it leaves unwritten:
   * positive if the name holds a value of another writer, negative if it belongs to another row.
   */
  static final String WRITE =
      PRELUDE
          + """
          for i = 3, #KEYS do
            if ARGV[3 * i] ~= '' and foreign(read(KEYS[i])) then
              return redis.error_reply('ERR the key ' .. KEYS[i] .. ' belongs to another cluster;'
                .. ' change the key expression of the sink, or delete the keys of that cluster if'
                .. ' it no longer exists')
            end
          end
          local term = stamp(ARGV[1])
          local swept = tonumber(redis.call('HMGET', KEYS[1], ARGV[6])[1] or '0')
          local refused = {}
          for i = 3, #KEYS do
            local version = ARGV[3 * i - 2]
            local row = ARGV[3 * i - 1]
            local owner = ARGV[3 * i]
            local offset = string.sub(version, -19)
            local found = read(KEYS[i])
            local held = found[1]
            local heldTerm = found[4] or ''
            local sweeping = owner == ''
            if sweeping then
              owner = found[2] or ''
            end
            local sameTopic = held and string.sub(held, 1, 10) == string.sub(version, 1, 10)
            local otherRow = found[2] and found[2] ~= '' and found[2] ~= owner
            -- Of an earlier term's versions, only that of this row in this topic can be compared.
            local replaced = held and term ~= '' and heldTerm ~= term
              and (heldTerm == '' or string.sub(heldTerm, 1, #ARGV[2] + 1) == ARGV[2] .. ':')
              and (otherRow or not sameTopic)
            if found.err and not string.find(found.err, 'WRONGTYPE') then
              return found
            elseif not sweeping and tonumber(offset) <= swept then
              -- A sweep has removed this version.
            elseif found.err or foreign(found)
                or (held and (#held ~= 30 or string.sub(held, 11, 11) ~= '.')) then
              redis.call('ZREM', KEYS[2], KEYS[i])
              refused[#refused + 1] = i - 2
            elseif not replaced and otherRow and sameTopic
                and (row == '' or held >= version or redis.call('HEXISTS', KEYS[i], 'row') == 1) then
              if row ~= '' then
                refused[#refused + 1] = 2 - i
              end
            elseif not held or replaced or held < version
                or (held == version and (row == '' or (term ~= '' and heldTerm ~= term))) then
              if row == '' then
                redis.call('DEL', KEYS[i])
                redis.call('HSET', KEYS[i], 'version', version, 'owner', owner, 'cluster', ARGV[4])
                redis.call('PEXPIRE', KEYS[i], ARGV[3])
                redis.call('ZREM', KEYS[2], KEYS[i])
              else
                redis.call('HSET', KEYS[i], 'version', version, 'owner', owner, 'row', row,
                  'cluster', ARGV[4])
                redis.call('PERSIST', KEYS[i])
                redis.call('ZADD', KEYS[2], offset, KEYS[i])
              end
              if term ~= '' then
                redis.call('HSET', KEYS[i], 'term', term)
              end
            elseif row == '' then
              local listed = redis.call('ZSCORE', KEYS[2], KEYS[i])
              if listed and tonumber(listed) <= tonumber(offset) then
                redis.call('ZREM', KEYS[2], KEYS[i])
              end
            end
          end
          return refused
          """;

  /**
   * Empties a set of an earlier writer, and deletes the rows that no other has written since.
   * Further ARGV: that writer's token, and the first part of its versions.
   */
  static final String REMOVE =
      PRELUDE
          + """
          for i = 3, #KEYS do
            local found = read(KEYS[i])
            if found.err and not string.find(found.err, 'WRONGTYPE') then
              return found
            elseif found[1] and not foreign(found) and (found[4] or '') == stamp(ARGV[6])
                and string.sub(found[1], 1, 11) == ARGV[7] then
              redis.call('DEL', KEYS[i])
              redis.call('HSET', KEYS[i], 'version', found[1], 'owner', found[2] or '',
                'cluster', ARGV[4])
              if found[4] then
                redis.call('HSET', KEYS[i], 'term', found[4])
              end
              redis.call('PEXPIRE', KEYS[i], ARGV[3])
            end
            redis.call('ZREM', KEYS[2], KEYS[i])
          end
          return {}
          """;

  private RedisScripts() {}
}
