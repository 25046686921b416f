package io.byssus.bench.peers;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The part of version 4 of Cassandra's native protocol that the benchmark needs. A request is its
 * opcode and body.
 */
final class CqlCodec {
  static final short ONE = 1;
  static final short QUORUM = 4;
  static final short ALL = 5;

  private static final int VERSION = 4;
  private static final byte ERROR = 0;
  private static final byte STARTUP = 1;
  private static final byte QUERY = 7;
  private static final byte PREPARE = 9;
  private static final byte EXECUTE = 10;
  private static final byte VALUES_WITHOUT_METADATA = 3;

  /** The kind, flags, column count and row count of a result without rows. */
  private static final int EMPTY_RESULT_BYTES = 16;

  private static final int ROWS = 2;

  private CqlCodec() {}

  static byte[] startup() {
    ByteArrayDataOutput out = request(STARTUP);
    out.writeShort(1);
    out.writeUTF("CQL_VERSION");
    out.writeUTF("3.0.0");
    return out.toByteArray();
  }

  static byte[] query(String cql) {
    ByteArrayDataOutput out = request(QUERY);
    write(out, cql.getBytes(StandardCharsets.UTF_8));
    out.writeShort(ALL);
    out.writeByte(0);
    return out.toByteArray();
  }

  /** Returns the statement's id, which is the same on every node. */
  static byte[] prepare(Pipelines.Link link, String cql) throws IOException {
    ByteArrayDataOutput out = request(PREPARE);
    write(out, cql.getBytes(StandardCharsets.UTF_8));
    ByteBuffer result = exchange(link, List.of(out.toByteArray())).position(Integer.BYTES);
    byte[] id = new byte[result.getShort()];
    result.get(id);
    return id;
  }

  static byte[] execute(byte[] statement, short consistency, byte[]... values) {
    ByteArrayDataOutput out = request(EXECUTE);
    out.writeShort(statement.length);
    out.write(statement);
    out.writeShort(consistency);
    out.writeByte(VALUES_WITHOUT_METADATA);
    out.writeShort(values.length);
    for (byte[] value : values) {
      write(out, value);
    }
    return out.toByteArray();
  }

  /**
   * Sends requests, and returns the body of the last response.
   *
   * @throws IOException if a response is an error, or a result without rows
   */
  static ByteBuffer exchange(Pipelines.Link link, List<byte[]> requests) throws IOException {
    for (int stream = 0; stream < requests.size(); stream++) {
      byte[] request = requests.get(stream);
      // The version, no flags, and the stream id.
      link.out().writeInt(VERSION << 24 | stream);
      link.out().writeByte(request[0]);
      link.out().writeInt(request.length - 1);
      link.out().write(request, 1, request.length - 1);
    }
    link.out().flush();
    byte[] body = {};
    String rejection = "";
    for (int i = 0; i < requests.size(); i++) {
      link.in().skipNBytes(Integer.BYTES);
      byte opcode = link.in().readByte();
      body = new byte[link.in().readInt()];
      link.in().readFully(body);
      if (opcode == ERROR) {
        rejection = ByteStreams.newDataInput(body, Integer.BYTES).readUTF();
      } else if (body.length == EMPTY_RESULT_BYTES && ByteBuffer.wrap(body).getInt() == ROWS) {
        rejection = "no record";
      }
    }
    if (!rejection.isEmpty()) {
      throw new IOException("Cassandra returned: " + rejection);
    }
    return ByteBuffer.wrap(body);
  }

  private static ByteArrayDataOutput request(byte opcode) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeByte(opcode);
    return out;
  }

  private static void write(ByteArrayDataOutput out, byte[] value) {
    out.writeInt(value.length);
    out.write(value);
  }
}
