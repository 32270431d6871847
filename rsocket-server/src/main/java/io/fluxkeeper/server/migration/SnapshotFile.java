package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.znode.Acl;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.zip.Adler32;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's snapshot format: a header, the sessions, a table of ACLs, the znodes with parents first, and a checksum.
 * ZooKeeper 3.6 and later append a digest, but do not require one.
 */
final class SnapshotFile {
    static final String PREFIX = "snapshot.";

    // "ZKSN" in ASCII
    private static final int MAGIC = 0x5a4b534e;
    private static final long DATABASE_ID = -1;
    private static final long OPEN_ACL = -1;

    /** The path that marks the end of the list of znodes. The root znode is stored with an empty path instead. */
    private static final String END = "/";

    private SnapshotFile() {}

    /** Passes on each session with its timeout and each znode, then verifies the checksum. */
    static void read(InputStream in, BiConsumer<Long, Integer> timeouts, BiConsumer<String, ZooKeeperZnode> consumer)
            throws IOException {
        Adler32 sum = new Adler32();
        JuteFileReader reader = new JuteFileReader(new CheckedInputStream(in, sum));
        reader.requireHeader(MAGIC);
        for (int sessions = reader.readCount(); sessions > 0; sessions--) {
            timeouts.accept(reader.readLong(), reader.readInt());
        }
        Map<Long, @Nullable List<Acl>> acls = new HashMap<>();
        for (int left = reader.readCount(); left > 0; left--) {
            acls.put(reader.readLong(), reader.readAcl());
        }
        for (String path = reader.readText(); !path.equals(END); path = reader.readText()) {
            consumer.accept(path.isEmpty() ? "/" : path, readZnode(reader, acls));
        }
        long computed = sum.getValue();
        if (reader.readLong() != computed) {
            throw new DamagedFileException("the snapshot's checksum does not match");
        }
    }

    private static ZooKeeperZnode readZnode(JuteFileReader reader, Map<Long, @Nullable List<Acl>> acls)
            throws IOException {
        ZooKeeperZnode znode = new ZooKeeperZnode();
        znode.data = reader.readBytes();
        long acl = reader.readLong();
        znode.acl = acl == OPEN_ACL ? null : acls.getOrDefault(acl, List.of());
        znode.czxid = reader.readLong();
        znode.mzxid = reader.readLong();
        znode.ctime = reader.readLong();
        znode.mtime = reader.readLong();
        znode.version = reader.readInt();
        znode.creates = reader.readInt();
        znode.aversion = reader.readInt();
        znode.owner = reader.readLong();
        znode.pzxid = reader.readLong();
        return znode;
    }

    /** Writes a snapshot without sessions. */
    static final class Writer {
        private final Adler32 sum = new Adler32();
        private final Map<List<Acl>, Long> aclIds = new HashMap<>();
        private final DataOutputStream out;

        /** @param acls the ACLs of all znodes that will be written, except the open ACL (world:anyone) */
        Writer(OutputStream to, Set<List<Acl>> acls) throws IOException {
            out = new DataOutputStream(new CheckedOutputStream(to, sum));
            out.writeInt(MAGIC);
            out.writeInt(JuteFileReader.FORMAT);
            out.writeLong(DATABASE_ID);
            out.writeInt(0); // the number of sessions
            out.writeInt(acls.size());
            for (List<Acl> acl : acls) {
                long id = aclIds.size() + 1L;
                aclIds.put(acl, id);
                out.writeLong(id);
                out.writeInt(acl.size());
                for (Acl entry : acl) {
                    out.writeInt(entry.permissions());
                    writeText(entry.identity().scheme());
                    writeText(entry.identity().id());
                }
            }
        }

        void write(String path, ZooKeeperZnode znode) throws IOException {
            writeText(path.equals("/") ? "" : path);
            writeBytes(znode.data);
            out.writeLong(znode.acl == null ? OPEN_ACL : Objects.requireNonNull(aclIds.get(znode.acl)));
            out.writeLong(znode.czxid);
            out.writeLong(znode.mzxid);
            out.writeLong(znode.ctime);
            out.writeLong(znode.mtime);
            out.writeInt(znode.version);
            out.writeInt(znode.creates);
            out.writeInt(znode.aversion);
            out.writeLong(znode.owner);
            out.writeLong(znode.pzxid);
        }

        void finish() throws IOException {
            writeText(END);
            out.writeLong(sum.getValue());
            writeText(END);
        }

        private void writeText(String text) throws IOException {
            writeBytes(text.getBytes(StandardCharsets.UTF_8));
        }

        private void writeBytes(byte @Nullable [] bytes) throws IOException {
            out.writeInt(bytes == null ? -1 : bytes.length);
            if (bytes != null) {
                out.write(bytes);
            }
        }
    }
}
