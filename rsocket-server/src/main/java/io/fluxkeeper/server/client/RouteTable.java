package io.fluxkeeper.server.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.replica.request.RequestKinds;
import io.netty.buffer.ByteBuf;
import io.rsocket.metadata.WellKnownMimeType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the route named by a request's metadata. Reads bytes in place, and creates no objects for known routes. */
final class RouteTable {
    /** A route, the bytes of its name, its index in {@link Routes#ALL}, and whether {@link PeerQueries} completes its replies. */
    record RouteEntry(Routes.Route<?, ?> route, byte[] name, int index, boolean aboutPeer) {
        void requireResponse() throws MalformedRequestException {
            if (route.stream()) {
                throw malformed(route + " is a request-stream, not a request-response");
            }
        }

        /**
         * Rejects a route whose response is not a stream.
         *
         * @param streamTerm the term for a stream to use in the error message
         */
        void requireStream(String streamTerm) throws MalformedRequestException {
            if (!route.stream()) {
                throw malformed(route + " is a request-response, not a " + streamTerm);
            }
        }
    }

    /**
     * A flag in the first byte of a metadata entry. If it is set, the other seven bits are the id of a well-known MIME
     * type. Otherwise they encode the length of the MIME type's name.
     */
    private static final int WELL_KNOWN = 0x80;

    private static final int ROUTING_ID = WellKnownMimeType.MESSAGE_RSOCKET_ROUTING.getIdentifier() & 0x7f;
    private static final byte[] ROUTING_NAME =
            WellKnownMimeType.MESSAGE_RSOCKET_ROUTING.getString().getBytes(US_ASCII);

    private static final byte[] PIPELINE = PipelineFormat.ROUTE.getBytes(US_ASCII);
    private static final byte[] COMPACT_PIPELINE = PipelineFormat.COMPACT_ROUTE.getBytes(US_ASCII);

    /** The maximum length of an unknown route that is quoted in the error. */
    private static final int QUOTED_BYTES_MAX = 20;

    /** Routes indexed by the length of their name. */
    private static final RouteEntry[][] BY_LENGTH = byLength();

    private RouteTable() {}

    /**
     * Returns the route that the metadata names.
     *
     * @param composite whether the metadata is composite, as opposed to plain routing metadata
     */
    static RouteEntry find(ByteBuf metadata, boolean composite) throws MalformedRequestException {
        return readTag(composite ? findRoutingEntry(metadata) : metadata);
    }

    /**
     * Rejects every route except the two pipeline routes. The parameters are those of {@link #find}.
     *
     * @return whether the route is the compact pipeline
     */
    static boolean isCompactPipeline(ByteBuf metadata, boolean composite) throws MalformedRequestException {
        ByteBuf tag = composite ? findRoutingEntry(metadata) : metadata;
        int at = tag.readerIndex() + 1;
        int length = tagLength(tag);
        if (equal(tag, at, length, COMPACT_PIPELINE)) {
            return true;
        }
        if (!equal(tag, at, length, PIPELINE)) {
            throw malformed(readTag(tag).route() + " is not a request-channel; only " + PipelineFormat.ROUTE + " and "
                    + PipelineFormat.COMPACT_ROUTE + " are");
        }
        return false;
    }

    /** Returns the content of the routing entry in composite metadata. */
    private static ByteBuf findRoutingEntry(ByteBuf metadata) throws MalformedRequestException {
        int at = metadata.readerIndex();
        int end = metadata.writerIndex();
        while (at < end) {
            int type = metadata.getUnsignedByte(at);
            boolean wellKnown = (type & WELL_KNOWN) != 0;
            int nameLength = wellKnown ? 0 : type + 1;
            int lengthAt = at + 1 + nameLength;
            if (lengthAt + 3 > end) {
                throw malformed("the request's composite metadata is truncated in the middle of an entry");
            }
            int contentAt = lengthAt + 3;
            int contentEnd = contentAt + metadata.getUnsignedMedium(lengthAt);
            if (contentEnd > end) {
                throw malformed("the request's composite metadata is truncated in the middle of an entry");
            }
            if (wellKnown ? (type & ~WELL_KNOWN) == ROUTING_ID : equal(metadata, at + 1, nameLength, ROUTING_NAME)) {
                return metadata.slice(contentAt, contentEnd - contentAt);
            }
            at = contentEnd;
        }
        throw malformed("the metadata names no route: message/x.rsocket.routing.v0 is missing");
    }

    /**
     * Consumes one tag: a length byte, followed by the route. Routing metadata is a list of tags, of which only the
     * first is used.
     */
    static RouteEntry readTag(ByteBuf tags) throws MalformedRequestException {
        int length = tagLength(tags);
        int at = tags.readerIndex() + 1;
        tags.skipBytes(1 + length);
        RouteEntry found = lookUp(tags, at, length);
        if (found != null) {
            return found;
        }
        String head = tags.toString(at, Math.min(length, QUOTED_BYTES_MAX), UTF_8);
        if (equal(tags, at, length, PIPELINE) || equal(tags, at, length, COMPACT_PIPELINE)) {
            throw malformed("route " + head + " is a request-channel; call it with RSocket's requestChannel");
        }
        throw new MalformedRequestException(
                ErrorCode.UNKNOWN_ROUTE, "unknown route \"" + printable(head) + "\"; routes: " + names());
    }

    private static int tagLength(ByteBuf tags) throws MalformedRequestException {
        int length = tags.isReadable() ? tags.getUnsignedByte(tags.readerIndex()) : 0;
        if (1 + length > tags.readableBytes() && length > 0) {
            throw malformed("the request's routing metadata is truncated in the middle of the route tag");
        }
        if (length == 0) {
            throw malformed("the metadata names no route: the first routing tag is empty");
        }
        return length;
    }

    private static @Nullable RouteEntry lookUp(ByteBuf metadata, int at, int length) {
        if (length >= BY_LENGTH.length) {
            return null;
        }
        for (RouteEntry entry : BY_LENGTH[length]) {
            if (equal(metadata, at, length, entry.name)) {
                return entry;
            }
        }
        return null;
    }

    private static boolean equal(ByteBuf bytes, int at, int length, byte[] wanted) {
        if (length != wanted.length) {
            return false;
        }
        // Compare from the last byte, because many route names share a prefix.
        for (int i = length - 1; i >= 0; i--) {
            if (bytes.getByte(at + i) != wanted[i]) {
                return false;
            }
        }
        return true;
    }

    /** Lists all routes grouped by prefix, to keep the error short: {@code auth, acl.(get|set)}. */
    private static String names() {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        Routes.ALL.forEach(route -> addTo(groups, route.name()));
        addTo(groups, PipelineFormat.ROUTE);
        List<String> names = new ArrayList<>();
        groups.forEach((group, members) -> names.add(
                members.size() == 1 ? group + members.get(0) : group + "(" + String.join("|", members) + ")"));
        names.add(PipelineFormat.COMPACT_ROUTE);
        return String.join(", ", names);
    }

    private static void addTo(Map<String, List<String>> groups, String name) {
        int dot = name.indexOf('.') + 1;
        String group = dot == 0 ? name : name.substring(0, dot);
        groups.computeIfAbsent(group, each -> new ArrayList<>()).add(name.substring(dot == 0 ? name.length() : dot));
    }

    private static String printable(String text) {
        StringBuilder safe = new StringBuilder();
        text.codePoints()
                .forEach(c -> safe.appendCodePoint(Character.isLetterOrDigit(c) || c > ' ' && c < 127 ? c : '?'));
        return safe.toString();
    }

    private static MalformedRequestException malformed(String message) {
        return new MalformedRequestException(ErrorCode.MALFORMED, message);
    }

    private static RouteEntry[][] byLength() {
        int longest = Routes.ALL.stream()
                .mapToInt(route -> route.name().length())
                .max()
                .orElse(0);
        RouteEntry[][] byLength = new RouteEntry[longest + 1][];
        for (int length = 0; length <= longest; length++) {
            List<RouteEntry> entries = new ArrayList<>();
            for (int i = 0; i < Routes.ALL.size(); i++) {
                Routes.Route<?, ?> route = Routes.ALL.get(i);
                if (route.name().length() == length) {
                    entries.add(new RouteEntry(
                            route,
                            route.name().getBytes(US_ASCII),
                            i,
                            RequestKinds.of(route).aboutPeer()));
                }
            }
            byLength[length] = entries.toArray(RouteEntry[]::new);
        }
        return byLength;
    }
}
