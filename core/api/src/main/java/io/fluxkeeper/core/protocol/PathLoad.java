package io.fluxkeeper.core.protocol;

/**
 * The load on one path of a peer. Each request counts for one row only.
 *
 * @param path the path that the requests name, which may be invalid or missing from the tree. A path that ends with
 *     {@link #BELOW} stands for all paths below that parent that have no row of their own
 * @param client the {@link ClientLoad#address} of the client that causes most of this load
 */
public record PathLoad(String path, String client, LoadCounts counts) {
    /** The suffix of a row that sums up the paths below a parent. */
    public static final String BELOW = "/**";
}
