package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.value.BlobRef;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes blobs to dedicated blob files. Used for blobs that compaction moves and for blobs received from another peer.
 */
public final class BlobWriter implements Closeable {
    private static final int PIECE_BYTES = 256 << 10;
    private static final byte[] PADDING = new byte[8];

    /** A blob file that is being written. {@code extents} locates the blobs that are not yet visible to readers. */
    private static final class OpenBlobFile {
        final BlobFile file;
        final FileSystemPort.OpenFile open;
        final Extents extents = new Extents();
        long written;
        boolean published;

        OpenBlobFile(BlobFile file, FileSystemPort.OpenFile open) {
            this.file = file;
            this.open = open;
        }
    }

    private final FileSystemPort files;
    private final BlobFiles values;
    private final BinaryWriter chunk = new BinaryWriter();

    /** The files being written. All but the last are durable and closed. */
    private final ArrayDeque<OpenBlobFile> openFiles = new ArrayDeque<>();

    private boolean unpublished;

    /** The damaged blobs for which an intact copy was added since the last {@link #publish}. */
    private final List<BlobRef> repairs = new ArrayList<>();

    /** The blobs that were recorded as lost since the last {@link #publish}. */
    private final List<BlobRef> losses = new ArrayList<>();

    BlobWriter(FileSystemPort files, BlobFiles values) {
        this.files = files;
        this.values = values;
    }

    /**
     * Writes a blob, which readers see only after {@link #publish}.
     *
     * @param value the blob's bytes; empty to mark the blob as lost
     */
    public void add(BlobRef name, byte[] value) throws IOException {
        OpenBlobFile into = fileWithSpace();
        BlobHeader header = new BlobHeader(name, value.length == 0);
        header.addTo(into.extents, into.written + chunk.size());
        header.writeTo(chunk);
        for (int from = 0; from < value.length; from += PIECE_BYTES) {
            chunk.writeRaw(value, from, Math.min(PIECE_BYTES, value.length - from));
            if (chunk.size() >= PIECE_BYTES) {
                writeOut(into);
            }
        }
        chunk.writeRaw(PADDING, 0, BatchHeader.padded(value.length) - value.length);
        unpublished = true;
        if (header.lost()) {
            losses.add(name);
        } else if (values.damage().conditionOf(name) != BlobCondition.INTACT) {
            repairs.add(name);
        }
    }

    /** Makes all added blobs durable, and only then visible to readers. */
    public void publish() throws IOException {
        if (!unpublished) {
            return;
        }
        OpenBlobFile last = openFiles.getLast();
        force(last);
        files.syncDirectory();
        for (OpenBlobFile each : openFiles) {
            each.file.addExtents(each.written, each.extents);
            if (!each.published) {
                values.publish(each.file);
                each.published = true;
            }
        }
        openFiles.removeIf(each -> each != last);
        unpublished = false;
        updateDamage();
    }

    private void updateDamage() throws IOException {
        repairs.forEach(values.damage()::repaired);
        for (BlobRef name : losses) {
            if (values.read(name, new byte[name.length()]) != BlobFiles.Found.WHOLE) {
                values.damage().lost(name);
            }
        }
        repairs.clear();
        losses.clear();
    }

    /** Deletes the files that were never published. */
    @Override
    public void close() throws IOException {
        for (OpenBlobFile each = openFiles.pollLast(); each != null; each = openFiles.pollLast()) {
            each.open.close();
            if (!each.published) {
                each.file.delete();
            }
        }
    }

    private OpenBlobFile fileWithSpace() throws IOException {
        OpenBlobFile last = openFiles.peekLast();
        if (last != null && last.written + chunk.size() < values.fileBytes()) {
            return last;
        }
        if (last != null) {
            force(last);
            last.open.close();
        }
        String name = values.nextFileName();
        openFiles.add(new OpenBlobFile(new BlobFile(files, name), files.create(name)));
        return openFiles.getLast();
    }

    private void force(OpenBlobFile file) throws IOException {
        writeOut(file);
        file.open.force();
    }

    private void writeOut(OpenBlobFile into) throws IOException {
        into.open.write(into.written, ByteBuffer.wrap(chunk.array(), 0, chunk.size()));
        into.written += chunk.size();
        chunk.clear();
    }
}
