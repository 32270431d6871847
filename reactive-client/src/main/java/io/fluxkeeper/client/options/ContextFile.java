package io.fluxkeeper.client.options;

import io.fluxkeeper.core.binary.TextFileDecoder;
import io.fluxkeeper.link.file.FileErrors;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The user's contexts file. It may be edited by hand, so updates preserve comments and unrelated lines.
 *
 * <pre>
 * use = production
 *
 * [production]
 * connect = 10.0.0.1:7400,10.0.0.2:7400
 * </pre>
 */
public final class ContextFile {
    /** The environment variable that overrides the file's default location. */
    public static final String VARIABLE = "FLUXKEEPER_CONTEXTS";

    /** The size limit of a contexts file. A larger file is probably an unrelated file that was named by mistake. */
    private static final int BYTES_MAX = 1 << 20;

    private static final String USE = "use";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern HEADER = Pattern.compile("\\[\\s*(.*?)\\s*]");
    private static final Pattern SETTING = Pattern.compile("([^=:]*?)\\s*[=:]\\s*(.*)");
    private static final Pattern TRAILING_COMMENT = Pattern.compile("\\s+[#;].*");
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");

    /** Non-breaking and zero-width spaces, which appear in text pasted from word processors and web pages. */
    private static final Pattern BLANK = Pattern.compile("[\\u00A0\\u2007\\u202F\\uFEFF]");

    /**
     * One line of the file.
     *
     * @param section the context that the line belongs to; null before the first header
     * @param key null for a comment or a header
     */
    private record ContextLine(
            String text, @Nullable String section, @Nullable String key, String value) {}

    private final Path file;
    private final List<ContextLine> lines = new ArrayList<>();

    private ContextFile(Path file) {
        this.file = file;
    }

    /** Returns the location of the contexts file for the given environment. */
    public static Path location(Map<String, String> environment) {
        String named = environment.getOrDefault(VARIABLE, "");
        if (!named.isEmpty()) {
            return Path.of(named);
        }
        String windows = environment.getOrDefault("APPDATA", "");
        String directory = environment.getOrDefault("XDG_CONFIG_HOME", windows);
        Path base = directory.isEmpty() ? Path.of(System.getProperty("user.home"), ".config") : Path.of(directory);
        return base.resolve("fluxkeeper").resolve("contexts");
    }

    /**
     * Parses the file. A missing file has no contexts.
     *
     * @throws ContextException with the problem and its line number
     */
    public static ContextFile read(Path file) {
        ContextFile contexts = new ContextFile(file);
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new ContextException(file + " is too large for a contexts file (limit: 1 MiB)");
            }
            contexts.parse(TextFileDecoder.decode(Files.readAllBytes(file)));
        } catch (NoSuchFileException none) {
            return contexts;
        } catch (CharacterCodingException binary) {
            throw new ContextException(file + " is not UTF-8; save it as UTF-8");
        } catch (IOException unreadable) {
            throw new ContextException(FileErrors.unreadable(file, unreadable));
        }
        return contexts;
    }

    private void parse(String text) {
        String section = null;
        for (String line : text.lines().toList()) {
            String content = BLANK.matcher(line).replaceAll(" ").strip();
            Matcher header = HEADER.matcher(TRAILING_COMMENT.matcher(content).replaceFirst(""));
            if (content.isEmpty() || content.startsWith("#") || content.startsWith(";")) {
                lines.add(new ContextLine(line, section, null, ""));
            } else if (header.matches()) {
                section = unquoted(header.group(1));
                if (!NAME.matcher(section).matches()) {
                    throw error("a context name must have at most 64 characters (letters, digits, '.', '_' or '-'),"
                            + " but is '" + section
                            + "'");
                }
                if (names().contains(section)) {
                    throw error("context " + section + " is defined twice");
                }
                lines.add(new ContextLine(line, section, null, section));
            } else {
                lines.add(setting(line, content, section));
            }
        }
    }

    private ContextLine setting(String line, String content, @Nullable String section) {
        Matcher setting = SETTING.matcher(content);
        if (!setting.matches()) {
            throw error("expected a setting (KEY = VALUE) or a context header ([NAME])");
        }
        String key = unquoted(setting.group(1)).toLowerCase(Locale.ROOT).replace('_', '-');
        String value = setting.group(2);
        boolean quoted = QUOTED.matcher(value).matches();
        value = quoted
                ? unquoted(value)
                : unquoted(TRAILING_COMMENT.matcher(value).replaceFirst(""));
        List<String> known = section == null ? List.of(USE) : Context.KEYS;
        if (!known.contains(key)) {
            throw error("unknown key '" + key + "' "
                    + (section == null ? "before the first [NAME]" : "in a context") + "; valid keys: "
                    + String.join(", ", known));
        }
        if (find(section, key) != null) {
            throw error("key '" + key + "' is set twice; remove one of the lines");
        }
        String problem = section == null ? null : Context.validate(key, value);
        if (problem != null) {
            throw error(problem);
        }
        return new ContextLine(line, section, key, value);
    }

    private static String unquoted(String text) {
        Matcher quoted = QUOTED.matcher(text);
        return quoted.matches() ? quoted.group(2) : text;
    }

    private ContextException error(String what) {
        return new ContextException(file + ": line " + (lines.size() + 1) + ": " + what);
    }

    private @Nullable ContextLine find(@Nullable String section, String key) {
        return lines.stream()
                .filter(line -> key.equals(line.key) && Objects.equals(section, line.section))
                .findFirst()
                .orElse(null);
    }

    /** Returns the context names in file order. */
    public List<String> names() {
        return lines.stream()
                .filter(line -> line.key == null && !line.value.isEmpty())
                .map(ContextLine::value)
                .toList();
    }

    /** Returns the name of the current context, or null if there is none. */
    public @Nullable String current() {
        ContextLine use = find(null, USE);
        return use == null || use.value.isEmpty() ? null : use.value;
    }

    /** @throws ContextException if no context has that name */
    public Context get(String name) {
        if (!names().contains(name)) {
            throw new ContextException("there is no context '" + name + "' in " + file
                    + SpellingSuggester.of(name, names())
                            .map(near -> "; did you mean " + near + "?")
                            .orElse(""));
        }
        TreeMap<String, String> values = new TreeMap<>();
        for (ContextLine line : lines) {
            if (name.equals(line.section) && line.key != null && !line.value.isEmpty()) {
                values.put(line.key, line.value);
            }
        }
        return new Context(name, values);
    }

    /**
     * Adds or updates a context.
     *
     * @param changes the new values by key; an empty value removes the key
     */
    public void set(String name, Map<String, String> changes) {
        if (!NAME.matcher(name).matches()) {
            throw new ContextException(
                    "a context name must have at most 64 characters (letters, digits, '.', '_' or '-'), but is '" + name
                            + "'");
        }
        if (!names().contains(name)) {
            if (!lines.isEmpty()) {
                lines.add(new ContextLine("", null, null, ""));
            }
            lines.add(new ContextLine("[" + name + "]", name, null, name));
        }
        changes.forEach((key, value) -> put(name, key, value));
    }

    /**
     * Sets the current context.
     *
     * @param name null to use no context
     */
    public void use(@Nullable String name) {
        put(null, USE, name == null ? "" : get(name).name());
    }

    public void delete(String name) {
        get(name);
        if (name.equals(current())) {
            use(null);
        }
        int end = 0;
        for (int i = 0; i < lines.size(); i++) {
            boolean isSettingOrHeader =
                    lines.get(i).key != null || !lines.get(i).value.isEmpty();
            end = name.equals(lines.get(i).section) && isSettingOrHeader ? i + 1 : end;
        }
        // Keep the comments after the last setting: they may belong to the next context.
        lines.subList(0, end).removeIf(line -> name.equals(line.section));
    }

    private void put(@Nullable String section, String key, String value) {
        ContextLine old = find(section, key);
        ContextLine line = new ContextLine(key + " = " + value, section, key, value);
        if (old != null && value.isEmpty()) {
            lines.remove(old);
        } else if (old != null) {
            lines.set(lines.indexOf(old), line);
        } else if (!value.isEmpty()) {
            lines.add(endOf(section), line);
        }
    }

    /** Returns the index just after the section's last non-blank line. */
    private int endOf(@Nullable String section) {
        int end = 0;
        for (int i = 0; i < lines.size(); i++) {
            ContextLine line = lines.get(i);
            if (Objects.equals(section, line.section) && !line.text.isBlank()) {
                end = i + 1;
            }
        }
        return end;
    }

    /** Replaces the file atomically. Only its owner can read the new file. */
    public void save() {
        try {
            boolean posix =
                    FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
            Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath(); // follow symlinks
            Path directory = Objects.requireNonNull(target.getParent());
            Files.createDirectories(directory, posix ? only("rwx------") : new FileAttribute<?>[0]);
            Path whole = Files.createTempFile(
                    directory, ".contexts", ".new", posix ? only("rw-------") : new FileAttribute<?>[0]);
            try {
                Files.write(whole, lines.stream().map(ContextLine::text).toList());
                Files.move(whole, target, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(whole);
            }
        } catch (IOException failure) {
            throw new ContextException(file + " cannot be written: " + FileErrors.reason(failure));
        }
    }

    private static FileAttribute<?>[] only(String permissions) {
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        };
    }
}
