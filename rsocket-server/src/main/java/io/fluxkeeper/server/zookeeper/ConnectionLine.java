package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import java.util.Locale;

/** Formats a connection exactly as ZooKeeper lists it, because tools parse these lines field by field. */
final class ConnectionLine {
    private ConnectionLine() {}

    /**
     * Formats one connection, as listed by {@code cons} and {@code stat}.
     *
     * @param brief whether to omit the session's fields
     */
    static String of(ZooKeeperConnection connection, boolean brief) {
        TrafficStats traffic = connection.traffic();
        String counts = " " + connection.channel().remoteAddress() + "[1](queued=" + connection.unanswered()
                + ",recved=" + traffic.receivedCount() + ",sent=" + traffic.sentCount();
        ServerReply.SessionOpened session = connection.session();
        TrafficStats.LastResponse last = traffic.last();
        return brief || session == null || last == null ? counts + ")" : counts + ofSession(connection, session, last);
    }

    private static String ofSession(
            ZooKeeperConnection connection, ServerReply.SessionOpened session, TrafficStats.LastResponse last) {
        TrafficStats traffic = connection.traffic();
        long answeredAt = System.currentTimeMillis() - (System.nanoTime() - last.atNanos()) / 1_000_000;
        return String.format(
                Locale.ROOT,
                ",sid=0x%x,lop=%s,est=%d,to=%d,lcxid=0x%x,lzxid=0x%x,lresp=%d,llat=%d,minlat=%d,avglat=%.0f,maxlat=%d)",
                ZooKeeperSessions.toWire(session.session()),
                name(last.operation()),
                connection.sinceMillis(),
                session.timeoutMillis(),
                last.xid(),
                last.zxid().value(),
                answeredAt,
                last.tookNanos() / 1_000_000,
                traffic.minMillis(),
                traffic.averageMillis(),
                traffic.maxMillis());
    }

    /** ZooKeeper's short name of an operation. */
    private static String name(int operation) {
        return switch (operation) {
            case 0 -> "SESS";
            case OpCode.PING -> "PING";
            case OpCode.CREATE, OpCode.CREATE_2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> "CREA";
            case OpCode.DELETE -> "DELE";
            case OpCode.EXISTS -> "EXIS";
            case OpCode.GET_DATA -> "GETD";
            case OpCode.SET_DATA -> "SETD";
            case OpCode.GET_ACL -> "GETA";
            case OpCode.SET_ACL -> "SETA";
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_2 -> "GETC";
            case OpCode.SYNC -> "SYNC";
            case OpCode.CHECK -> "CHEC";
            case OpCode.MULTI -> "MULT";
            case OpCode.MULTI_READ -> "MLTR";
            case OpCode.SET_WATCHES -> "SETW";
            case OpCode.SET_WATCHES_2 -> "STW2";
            case OpCode.ADD_WATCH -> "ADDW";
            case OpCode.CHECK_WATCHES -> "CHKW";
            case OpCode.REMOVE_WATCHES -> "REMW";
            case OpCode.GET_EPHEMERALS -> "GETE";
            case OpCode.GET_ALL_CHILDREN_NUMBER -> "GACN";
            case OpCode.WHO_AM_I -> "HOMI";
            case OpCode.CLOSE -> "CLOS";
            default -> "NA";
        };
    }
}
