package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.binary.BinaryWriter;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** The checksum of the whole tree that ZooKeeper 3.6 and later log with each transaction. */
final class TreeDigest {
    private static final int VERSION = 2;
    private static final String EXCLUDED = "/zookeeper/";

    private TreeDigest() {}

    /** Reads the digest that follows a transaction; null if there is none, or its version is unknown. */
    static @Nullable Long read(JuteFileReader rest) throws IOException {
        return rest.remaining() == Integer.BYTES + Long.BYTES && rest.readInt() == VERSION ? rest.readLong() : null;
    }

    static boolean matches(Map<String, ZooKeeperZnode> znodes, long digest) {
        return charsets()
                .anyMatch(charset -> digest
                        == znodes.entrySet().stream()
                                .filter(each -> !each.getKey().startsWith(EXCLUDED))
                                .mapToLong(each -> hash(each.getKey(), each.getValue(), charset))
                                .sum());
    }

    /** ZooKeeper hashes paths in its JVM's default charset, which it does not record. Before Java 18, that is the locale's. */
    private static Stream<Charset> charsets() {
        Charset ofLocale = Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset());
        return Stream.of(
                        StandardCharsets.UTF_8,
                        StandardCharsets.US_ASCII,
                        StandardCharsets.ISO_8859_1,
                        ofLocale,
                        Charset.defaultCharset())
                .distinct();
    }

    private static long hash(String path, ZooKeeperZnode znode, Charset charset) {
        CRC32 crc = new CRC32();
        crc.update((path.equals("/") ? "" : path).getBytes(charset));
        crc.update(Objects.requireNonNullElse(znode.data, new byte[0]));
        BinaryWriter stat = new BinaryWriter();
        stat.writeLong(znode.czxid).writeLong(znode.mzxid).writeLong(znode.pzxid);
        stat.writeLong(znode.ctime).writeLong(znode.mtime);
        stat.writeInt(znode.version).writeInt(znode.creates).writeInt(znode.aversion);
        crc.update(stat.writeLong(znode.owner).toByteArray());
        return crc.getValue();
    }
}
