package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PathTrieTest {
    @Test
    void behavesLikeAMapThatIsSearchedForEveryAncestor() {
        SplittableRandom random = new SplittableRandom(1);
        PathTrie<Integer> trie = new PathTrie<>();
        TreeMap<String, Integer> map = new TreeMap<>();
        for (int step = 0; step < 5_000; step++) {
            String key = random.nextInt(20) == 0 ? List.of("", "a", "/a/").get(random.nextInt(3)) : path(random);
            if (random.nextInt(3) == 0) {
                trie.put(key, step);
                map.put(key, step);
            } else {
                trie.remove(key);
                map.remove(key);
            }
            assertThat(trie.get(key)).isEqualTo(map.get(key));

            String path = path(random);
            List<String> expected = new ArrayList<>();
            for (ZnodePath at = ZnodePath.of(path); at != null; at = at.parent()) {
                if (map.containsKey(at.value())) {
                    expected.add(0, at + "=" + map.get(at.value()));
                }
            }
            List<String> found = new ArrayList<>();
            trie.forEachAlong(path, (value, length) -> found.add(path.substring(0, length) + "=" + value));
            assertThat(found).isEqualTo(expected);
            assertThat(trie.get(path)).isEqualTo(map.get(path));
        }
        map.keySet().forEach(trie::remove);
        assertThat(trie.isEmpty()).isTrue();
    }

    private static String path(SplittableRandom random) {
        StringBuilder path = new StringBuilder();
        for (int levels = random.nextInt(4); levels > 0; levels--) {
            path.append(List.of("/a", "/ab", "/abc", "/b").get(random.nextInt(4)));
        }
        return path.isEmpty() ? "/" : path.toString();
    }
}
