package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.binary.UnknownFormatException;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Validates create options and encodes them as one byte. */
final class CreateOptions {
    /**
     * The maximum path length for a create with {@code PARENTS}. Such a create can add up to 1,000 parents, and each
     * parent stores its full path, so a long path would take a lot of memory.
     */
    static final int PATH_CHARACTERS_MAX = 4_096;

    private static final int PARENTS = 1;
    private static final int OR_GET = 2;
    private static final int LONG_SEQUENCE = 4;
    private static final int INHERIT_ACL = 8;
    private static final int CREATORS_ACL = 16;
    private static final int RESTORED_ACL = 32;
    private static final int LOGGED = PARENTS | OR_GET | LONG_SEQUENCE | INHERIT_ACL | CREATORS_ACL;

    /** Every combination by its byte, so that a create allocates no set. */
    private static final List<Set<CreateOption>> SETS = IntStream.rangeClosed(0, LOGGED | RESTORED_ACL)
            .mapToObj(CreateOptions::decode)
            .toList();

    private CreateOptions() {}

    /**
     * Returns the options as an ordered set, or null if there are none.
     *
     * @throws IllegalArgumentException if an option is not valid for the path or mode
     */
    static @Nullable Set<CreateOption> checked(@Nullable Set<CreateOption> options, String path, CreateMode mode) {
        if (options == null || options.isEmpty()) {
            return null;
        }
        if (options.contains(CreateOption.PARENTS) && path.length() > PATH_CHARACTERS_MAX) {
            throw new IllegalArgumentException("the option PARENTS requires a path of at most " + PATH_CHARACTERS_MAX
                    + " characters, not " + path.length());
        }
        if (options.contains(CreateOption.OR_GET) && mode.isSequential()) {
            throw new IllegalArgumentException("the option OR_GET cannot be used with the mode " + mode);
        }
        if (options.contains(CreateOption.LONG_SEQUENCE) && !mode.isSequential()) {
            throw new IllegalArgumentException("the option LONG_SEQUENCE requires a sequential mode, not " + mode);
        }
        return SETS.get(toByte(options));
    }

    static Set<CreateOption> inheriting(@Nullable Set<CreateOption> options) {
        return SETS.get(toByte(options) | INHERIT_ACL);
    }

    static Set<CreateOption> notInheriting(@Nullable Set<CreateOption> options) {
        return SETS.get(toByte(options) & ~(INHERIT_ACL | CREATORS_ACL));
    }

    static Set<CreateOption> logged(@Nullable Set<CreateOption> options) {
        return SETS.get(toByte(options) & LOGGED);
    }

    static int toByte(@Nullable Set<CreateOption> options) {
        if (options == null) {
            return 0;
        }
        return (options.contains(CreateOption.PARENTS) ? PARENTS : 0)
                | (options.contains(CreateOption.OR_GET) ? OR_GET : 0)
                | (options.contains(CreateOption.LONG_SEQUENCE) ? LONG_SEQUENCE : 0)
                | (options.contains(CreateOption.INHERIT_ACL) ? INHERIT_ACL : 0)
                | (options.contains(CreateOption.CREATORS_ACL) ? CREATORS_ACL : 0)
                | (options.contains(CreateOption.RESTORED_ACL) ? RESTORED_ACL : 0);
    }

    static Set<CreateOption> ofByte(int options) {
        if (options >= SETS.size()) {
            throw new UnknownFormatException("unknown option flags " + options + " in a create operation");
        }
        return SETS.get(options);
    }

    private static Set<CreateOption> decode(int options) {
        Set<CreateOption> set = EnumSet.noneOf(CreateOption.class);
        if ((options & PARENTS) != 0) {
            set.add(CreateOption.PARENTS);
        }
        if ((options & OR_GET) != 0) {
            set.add(CreateOption.OR_GET);
        }
        if ((options & LONG_SEQUENCE) != 0) {
            set.add(CreateOption.LONG_SEQUENCE);
        }
        if ((options & INHERIT_ACL) != 0) {
            set.add(CreateOption.INHERIT_ACL);
        }
        if ((options & CREATORS_ACL) != 0) {
            set.add(CreateOption.CREATORS_ACL);
        }
        if ((options & RESTORED_ACL) != 0) {
            set.add(CreateOption.RESTORED_ACL);
        }
        return Collections.unmodifiableSet(set);
    }
}
