package io.fluxkeeper.server.load;

/** A request as the load report sees it. Except for {@link #isWrite}, the methods are called only for sampled requests. */
public interface LoadRequest {
    enum Kind {
        READ,
        WRITE,
        CONNECT,
        OTHER
    }

    LoadRequest CONNECT = of(Kind.CONNECT, "");

    /** A request that was rejected before it was decoded. */
    LoadRequest UNDECODED = of(Kind.OTHER, "");

    /** Called for every request, so it must be cheap. */
    default boolean isWrite() {
        return loadKind() == Kind.WRITE;
    }

    Kind loadKind();

    /** The path of the request's first znode, or empty if it has none. */
    String loadPath();

    static LoadRequest of(Kind kind, String path) {
        record Described(Kind loadKind, String loadPath) implements LoadRequest {}
        return new Described(kind, path);
    }
}
