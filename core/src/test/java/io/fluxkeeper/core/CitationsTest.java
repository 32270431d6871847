package io.fluxkeeper.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every file cited by a Markdown page or a comment, in any module, exists in the repository. */
@Tag("slow")
class CitationsTest {
    private static final Path ROOT = Path.of(Files.exists(Path.of("core")) ? "" : "..");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s#]*)(?:#([^)\\s]*))?\\)");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`\\n]*`");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern PAGE = Pattern.compile("[\\w./-]*\\w\\.md\\b");
    /** Matches numbered references to chapters and decisions of a design document that readers do not have. */
    private static final Pattern ELSEWHERE =
            Pattern.compile("(?m)^\\s*(?:\\*|//|/\\*\\*).*?(\\(\\d+\\.\\d+[,)][^\\n]*|\\bdecision \\d+)");

    @Test
    void markdownLinksResolve() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : files(".md")) {
            Matcher links = LINK.matcher(CODE.matcher(Files.readString(page)).replaceAll(""));
            while (links.find()) {
                String path = links.group(1);
                if (!path.contains(":") && !leads(page, path, links.group(2))) {
                    broken.add(page + ": " + links.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void pagesCitedInCommentsExist() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path source : files(".java")) {
            String text = Files.readString(source);
            Matcher pages = PAGE.matcher(text);
            while (pages.find()) {
                if (!isPage(source, pages.group())) {
                    broken.add(source + ": " + pages.group());
                }
            }
            Matcher elsewhere = ELSEWHERE.matcher(text);
            while (elsewhere.find()) {
                broken.add(source + ": " + elsewhere.group(1));
            }
        }
        assertThat(broken).isEmpty();
    }

    private static boolean leads(Path page, String path, String anchor) throws IOException {
        Path target = path.isEmpty() ? page : page.resolveSibling(path);
        if (!Files.exists(target)) {
            return false;
        }
        return anchor == null
                || HEADING.matcher(Files.readString(target))
                        .results()
                        .anyMatch(heading -> anchor(heading.group(1)).equals(anchor));
    }

    /** The anchor that Git hosts generate for a heading. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-');
    }

    /** Resolves the name against the repository root and against each module's root. */
    private static boolean isPage(Path source, String name) {
        if (name.startsWith("/")) {
            return true; // a resource; the code that loads it would fail if it were missing
        }
        Path module = ROOT.resolve(ROOT.relativize(source).getName(0));
        return Stream.of(ROOT, module, ROOT.resolve("rsocket-server"))
                .anyMatch(from -> Files.exists(from.resolve(name)));
    }

    private static List<Path> files(String suffix) {
        try (Stream<Path> all = Files.walk(ROOT)) {
            List<Path> found = all.filter(path -> path.toString().endsWith(suffix))
                    .filter(path -> Stream.of("target", ".git", "node_modules", "released")
                            .noneMatch(name -> path.toString()
                                    .contains(name + path.getFileSystem().getSeparator())))
                    .toList();
            assertThat(found).hasSizeGreaterThan(5);
            return found;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
