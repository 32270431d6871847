package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.UserAccounts;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.spring.config.LiveProperties;
import io.fluxkeeper.spring.config.PropertiesRebinder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import reactor.core.scheduler.Schedulers;

/** Tests the precedence of imports, their documents and empty znodes, and how they fail. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class ImportRulesTest {
    private static final String IMPORT = "spring.config.import=fluxkeeper:";

    @RegisterExtension
    static final Stage stage = new Stage();

    @ConfigurationProperties("menu")
    record Menu(
            String name,
            int maxSize,
            @DefaultValue Map<String, Integer> prices,
            @DefaultValue List<String> days) {}

    @EnableConfigurationProperties(Menu.class)
    record Cafe(LiveProperties<Menu> menu) {}

    private static LiveProperties<Menu> start(String... properties) {
        return stage.start(Cafe.class, properties).getBean(Cafe.class).menu();
    }

    private static LiveProperties<Menu> startWithFiles(Path folder, String common, String prod) throws IOException {
        Files.writeString(folder.resolve("application.properties"), common);
        Files.writeString(folder.resolve("application-prod.yml"), prod);
        return start("spring.config.additional-location=" + folder.toUri(), "spring.profiles.active=prod");
    }

    @Test
    void profileZnodeOverridesProfileFileWhichOverridesCommonZnode(@TempDir Path folder) throws IOException {
        stage.put("/order/menu/name", "znode");
        stage.put("/order,prod/menu/max-size", "2");

        Menu menu = startWithFiles(folder, IMPORT + "/order", "menu: {name: file, max-size: 1}")
                .get();

        assertThat(menu).isEqualTo(new Menu("file", 2, Map.of(), List.of()));
    }

    @Test
    void rootInAProfileFileAppliesFromTheStart(@TempDir Path folder) throws IOException {
        stage.put("/rooted/menu/name", "outside");
        stage.put("/prod/rooted/menu/name", "first");

        LiveProperties<Menu> menu = startWithFiles(folder, IMPORT + "/rooted", "fluxkeeper.root: /prod");

        assertThat(menu.get().name()).isEqualTo("first");
        stage.put("/prod/rooted/menu/name", "second");
        eventually(() -> assertThat(menu.get().name()).isEqualTo("second"));
    }

    @Test
    void rootInTheAddressAppliesToImports() {
        stage.put("/staged/menu/name", "outside");
        stage.put("/staging/staged/menu/name", "inside");

        LiveProperties<Menu> menu = start(IMPORT + "/staged", "fluxkeeper.addresses=" + stage.address() + "/staging");

        assertThat(menu.get().name()).isEqualTo("inside");
    }

    @Test
    void invalidDocumentIsCountedUntilItIsCorrected() {
        stage.put("/counted.yml", "a: 1");
        PropertiesRebinder rebinder = stage.start(IMPORT + "/counted.yml").getBean(PropertiesRebinder.class);

        stage.put("/counted.yml", "a: [");
        eventually(() -> assertThat(rebinder.invalidCount()).isOne());

        stage.put("/counted.yml", "a: 1");
        eventually(() -> assertThat(rebinder.invalidCount()).isZero());
    }

    @Test
    void importKeepsItsRootIfTheClientGetsAnother() {
        stage.put("/pinned/fluxkeeper/root", "/other");
        LiveProperties<Menu> menu = start(IMPORT + "/pinned");

        stage.put("/pinned/menu/name", "same");

        eventually(() -> assertThat(menu.get().name()).isEqualTo("same"));
    }

    @Test
    void anUpdateDoesNotWaitForTheApplicationsBlockingCalls() {
        stage.put("/busy/menu/name", "first");
        LiveProperties<Menu> menu = start(IMPORT + "/busy");
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        for (int i = 0; i < 2 * Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE; i++) {
            Schedulers.boundedElastic().schedule(mayReturn::join);
        }
        try {
            stage.put("/busy/menu/name", "second");

            eventually(() -> assertThat(menu.get().name()).isEqualTo("second"));
        } finally {
            mayReturn.complete(null);
        }
    }

    @Test
    void mapMayLoseItsLastEntry() {
        stage.put("/last/menu/prices/tea", "2");
        stage.put("/last/logging/level/cafe", "info");
        LiveProperties<Menu> menu = start(IMPORT + "/last");

        stage.client.at("/last/menu/prices/tea").delete().block();
        stage.client.at("/last/logging/level/cafe").delete().block();

        eventually(() -> assertThat(menu.get().prices()).isEmpty());
        assertThat(start(IMPORT + "/last").get().prices()).isEmpty();
    }

    @Test
    void mapMayBeCreatedBeforeItsFirstEntry() {
        stage.put("/first/menu/prices", "");

        assertThat(start(IMPORT + "/first").get().prices()).isEmpty();
    }

    @Test
    void onlyASingleLineLosesItsLineEnd() {
        stage.put("/echo/unix", "5s\n");
        stage.put("/echo/windows", " a \r\n");
        stage.put("/echo/lines", "a\nb\n");

        Environment environment = stage.start(IMPORT + "/echo").getEnvironment();

        assertThat(Stream.of("unix", "windows", "lines").map(environment::getProperty))
                .containsExactly("5s", " a ", "a\nb\n");
    }

    @ParameterizedTest
    @CsvSource({
        "/a, /a, menu.name: Café €",
        "/b, /b, menu.name=Café €",
        "/c, /c/data, menu.name: Café €",
        "/d, /d/application.properties, menu.name Café €",
        "/e.yml, /e-default.yml, {menu.name: Café €}"
    })
    void documentIsRead(String imported, String znode, String text) {
        stage.put(imported, "");
        stage.put(znode, text);

        assertThat(start(IMPORT + imported, "fluxkeeper.config.format=yaml")
                        .get()
                        .name())
                .isEqualTo("Café €");
    }

    @Test
    void laterDocumentsAndSingleValuesOverride() {
        stage.put("/layers", """
                menu: {name: common, max-size: 1, days: [mon, tue], prices: {tea: 2}}
                ---
                spring.config.activate.on-profile: eu
                menu.days: [sun]
                ---
                spring.config.activate.on-profile: "!eu"
                menu.name: other
                """);
        stage.put("/layers/menu/maxSize", "3");

        assertThat(start(IMPORT + "/layers", "spring.profiles.active=eu").get())
                .isEqualTo(new Menu("common", 3, Map.of("tea", 2), List.of("sun")));
    }

    @Test
    void mapWithNumericKeysIsMergedUnlikeAList() {
        stage.put("/numbered", "menu.prices: {10: 1, 20: 2, 30: 3}\n---\nmenu.prices: {20: 4}");
        stage.put("/numbered/menu/prices/30", "5");

        assertThat(start(IMPORT + "/numbered").get().prices()).isEqualTo(Map.of("10", 1, "20", 4, "30", 5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"menu: [", "menu.name:typo"})
    void invalidDocumentKeepsTheValuesAndFailsStartup(String invalid, CapturedOutput log) {
        stage.put("/broken.yml", "menu.name: first");
        LiveProperties<Menu> menu = start(IMPORT + "/broken.yml");

        stage.put("/broken.yml", invalid);
        eventually(() -> assertThat(log).contains("Keeping the current values of fluxkeeper:/broken.yml"));
        assertThat(menu.get().name()).isEqualTo("first");
        assertThatThrownBy(() -> start(IMPORT + "/broken.yml")).hasMessageContaining("/broken.yml is not a valid YAML");

        stage.put("/broken.yml", "menu.name: second");
        eventually(() -> assertThat(menu.get().name()).isEqualTo("second"));
    }

    @Test
    void aForbiddenImportFailsStartupAndItsLivePropertiesUntilItIsReadable(CapturedOutput log) {
        stage.put("/secret/menu/name", "first");
        LiveProperties<Menu> menu = start(IMPORT + "/secret");

        stage.client
                .at("/secret")
                .setAcl(List.of(new Acl(Acl.ADMIN, Identity.ANYONE)))
                .block();

        // Wait first: Spring Boot discards all log output while another application begins to start.
        eventually(() -> assertThat(log).contains("Keeping the current values of fluxkeeper:/secret"));
        assertThatThrownBy(() -> start(IMPORT + "/secret"))
                .isInstanceOf(SetupException.class)
                .hasMessageContaining("READ");
        assertThatThrownBy(menu::get).hasMessageContainingAll("LiveProperties<Menu>", "NO_AUTH", "grants READ");

        stage.client.at("/secret").setAcl(List.of(Acl.OPEN)).block();
        awaitName(menu, "first");
    }

    private static void awaitName(LiveProperties<Menu> menu, String name) {
        eventually(() -> assertThatCode(menu::get).doesNotThrowAnyException());
        assertThat(menu.get().name()).isEqualTo(name);
    }

    @Test
    void aHiddenZnodeFailsOnlyTheLivePropertiesThatItDefines() {
        List<Acl> unreadable = List.of(new Acl(Acl.ADMIN, Identity.ANYONE));
        stage.put("/partly/menu/name", "first");
        stage.put("/partly/other", "1");
        ApplicationContext application = stage.start(Cafe.class, IMPORT + "/partly");
        LiveProperties<Menu> menu = application.getBean(Cafe.class).menu();

        stage.client.at("/partly/other").setAcl(unreadable).block();
        eventually(
                () -> assertThat(application.getBean(PropertiesRebinder.class).invalidCount())
                        .isOne());
        assertThat(menu.get().name()).isEqualTo("first");

        stage.client.at("/partly/menu/name").setAcl(unreadable).block();
        eventually(() -> assertThatThrownBy(menu::get).hasMessageContaining("an ACL hides /partly/menu/name"));

        stage.client.at("/partly/menu/name").setAcl(List.of(Acl.OPEN)).block();
        awaitName(menu, "first");
    }

    @EnableConfigurationProperties(Menu.class)
    record ClosingCafe(LiveProperties<Menu> menu) implements DisposableBean {
        static final List<String> READ_AT_THE_END = new CopyOnWriteArrayList<>();

        @Override
        public void destroy() {
            READ_AT_THE_END.add(menu.get().name());
        }
    }

    @Test
    void livePropertiesServeDestroyMethodsAndEndWithTheContext() {
        stage.put("/closing/menu/name", "last");
        ConfigurableApplicationContext application = stage.start(ClosingCafe.class, IMPORT + "/closing");
        LiveProperties<Menu> menu = application.getBean(ClosingCafe.class).menu();

        application.close();

        assertThat(ClosingCafe.READ_AT_THE_END).containsExactly("last");
        assertThatThrownBy(menu::get).hasMessageContaining("context is closed");
    }

    @Test
    void livePropertiesAndLookUpsFailWhileTheUserIsRemoved() throws IOException {
        try (FluxkeeperConnection operator = stage.openAsOperator()) {
            UserAccounts users = operator.client().admin().users();
            users.add("cafe", "secret").block(SOON);
            stage.put("/revoked/menu/name", "first");
            ApplicationContext application = stage.start(
                    Cafe.class, IMPORT + "/revoked", "fluxkeeper.username=cafe", "fluxkeeper.password=secret");
            LiveProperties<Menu> menu = application.getBean(Cafe.class).menu();
            DiscoveryClient discovery = application.getBean(DiscoveryClient.class);
            assertThat(discovery.getInstances("billing")).isEmpty();

            users.remove("cafe").block(SOON);
            eventually(() -> assertThatThrownBy(menu::get).hasMessageContainingAll("NO_AUTH", "credentials"));
            assertThatThrownBy(() -> discovery.getInstances("billing")).hasMessageContaining("NO_AUTH");

            users.add("cafe", "secret").block(SOON);
            awaitName(menu, "first");
        }
    }

    @Test
    void livePropertiesEndWithTheClient() {
        stage.put("/ended/menu/name", "last");
        ApplicationContext application = stage.start(Cafe.class, IMPORT + "/ended");

        application.getBean(FluxkeeperClient.class).close().block();

        assertThatThrownBy(application.getBean(Cafe.class).menu()::get).hasMessageContaining("the client is closed");
    }

    @Test
    void missingImportNamesTheRoot() {
        assertThatThrownBy(() -> start(IMPORT + "/app", "fluxkeeper.root=/typo"))
                .hasMessageContaining("no such znode below the root /typo");
    }

    @Test
    void forbiddenImportIsNotReportedAsMissing() {
        stage.put("/hidden", "");
        stage.client
                .at("/hidden")
                .setAcl(List.of(new Acl(Acl.ADMIN, Identity.ANYONE)))
                .block();

        assertThatThrownBy(() -> start(IMPORT + "/hidden")).hasMessageContaining("READ");
    }

    @Test
    void wrongUserIsReportedAsSuch(CapturedOutput log) {
        String[] user = {"fluxkeeper.username=nobody", "fluxkeeper.password=wrong"};

        assertThatThrownBy(() -> start(IMPORT + "/stage", user[0], user[1]))
                .hasMessageContainingAll("fluxkeeper:/stage cannot be imported", "password");
        assertThat(log).contains("Check fluxkeeper.username");
        FluxkeeperClient client = stage.start(user).getBean(FluxkeeperClient.class);
        assertThatThrownBy(() -> client.at("/stage").get().block())
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("password");
    }

    @Test
    void optionalImportOfAWrongUserIsCountedAsInvalid() {
        PropertiesRebinder rebinder = stage.start(
                        "spring.config.import=optional:fluxkeeper:/stage",
                        "fluxkeeper.username=nobody",
                        "fluxkeeper.password=wrong")
                .getBean(PropertiesRebinder.class);

        eventually(() -> assertThat(rebinder.invalidCount()).isPositive());
    }

    @Test
    void encryptedValueFollowsChanges() {
        UnaryOperator<String> encrypt =
                text -> "{cipher}" + new EncryptorFactory().create("key").encrypt(text);
        stage.put("/cipher/menu/name", encrypt.apply("first"));
        LiveProperties<Menu> menu = start(IMPORT + "/cipher", "encrypt.key=key");
        assertThat(menu.get().name()).isEqualTo("first");

        stage.put("/cipher/menu/name", encrypt.apply("second"));
        eventually(() -> assertThat(menu.get().name()).isEqualTo("second"));
        stage.put("/cipher/menu/name", "plain");
        eventually(() -> assertThat(menu.get().name()).isEqualTo("plain"));
    }

    @Test
    void listenersGetAChangeThatSpringCloudCannotBind() {
        stage.put("/unbound/limits/low", "2");
        ConfigImportTest.Shop shop = stage.start(ConfigImportTest.CloudShop.class, IMPORT + "/unbound")
                .getBean(ConfigImportTest.Shop.class);

        stage.put("/unbound/limits/low", "many");

        eventually(() -> assertThat(shop.changes).hasSize(1));
    }

    @Test
    void springCloudRefreshCanBeDisabled() {
        stage.put("/fixed/limits/low", "2");
        ApplicationContext shop =
                stage.start(ConfigImportTest.CloudShop.class, IMPORT + "/fixed", "spring.cloud.refresh.enabled=false");

        stage.put("/fixed/limits/low", "3");

        eventually(() ->
                assertThat(shop.getBean(ConfigImportTest.Shop.class).changes).hasSize(1));
        assertThat(shop.getBean(ConfigImportTest.MutableLimits.class).low).isEqualTo(2);
    }
}
