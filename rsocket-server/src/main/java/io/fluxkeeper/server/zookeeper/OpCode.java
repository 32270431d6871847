package io.fluxkeeper.server.zookeeper;

/** The ZooKeeper opcodes that this peer recognizes. */
final class OpCode {
    static final int ERROR = -1;
    static final int CREATE = 1;
    static final int DELETE = 2;
    static final int EXISTS = 3;
    static final int GET_DATA = 4;
    static final int SET_DATA = 5;
    static final int GET_ACL = 6;
    static final int SET_ACL = 7;
    static final int GET_CHILDREN = 8;
    static final int SYNC = 9;
    static final int PING = 11;
    static final int GET_CHILDREN_2 = 12;
    static final int CHECK = 13;
    static final int MULTI = 14;
    static final int CREATE_2 = 15;
    static final int RECONFIG = 16;
    static final int CHECK_WATCHES = 17;
    static final int REMOVE_WATCHES = 18;
    static final int CREATE_CONTAINER = 19;
    static final int CREATE_TTL = 21;
    static final int MULTI_READ = 22;
    static final int AUTH = 100;
    static final int SET_WATCHES = 101;
    static final int SASL = 102;
    static final int GET_EPHEMERALS = 103;
    static final int GET_ALL_CHILDREN_NUMBER = 104;
    static final int SET_WATCHES_2 = 105;
    static final int ADD_WATCH = 106;
    static final int WHO_AM_I = 107;
    static final int CLOSE = -11;

    /** Whether ZooKeeper defines this opcode. The body of a request with an unknown opcode cannot be parsed. */
    static boolean isKnown(int operation) {
        return operation == CLOSE
                || operation >= CREATE && operation <= MULTI_READ && operation != 10 && operation != 20
                || operation >= AUTH && operation <= WHO_AM_I;
    }

    /**
     * Whether a client may send this operation before it has authenticated, even if this peer requires authentication.
     */
    static boolean isAllowedBeforeAuthentication(int operation) {
        return operation == AUTH || operation == SASL || operation == PING || operation == CLOSE;
    }

    /**
     * Whether requests with this opcode contain a list. Once decoded, such a request may take many times its wire size
     * in memory. Decoding these requests has no side effects, so a connection may decode one just to measure it.
     */
    static boolean hasList(int operation) {
        return switch (operation) {
            case CREATE,
                    CREATE_2,
                    CREATE_CONTAINER,
                    CREATE_TTL,
                    SET_ACL,
                    MULTI,
                    MULTI_READ,
                    SET_WATCHES,
                    SET_WATCHES_2 -> true;
            default -> false;
        };
    }

    private OpCode() {}
}
