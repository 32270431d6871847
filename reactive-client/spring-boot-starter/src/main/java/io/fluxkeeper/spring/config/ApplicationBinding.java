package io.fluxkeeper.spring.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.format.support.FormattingConversionService;

/**
 * Binds properties that are not in the environment with the application's converters and decryption. Spring Boot's own binder cannot be
 * given further property sources.
 */
final class ApplicationBinding {
    private static final TypeDescriptor TEXT = TypeDescriptor.valueOf(String.class);

    private final ConfigurableApplicationContext context;
    private final FormattingConversionService declared = new FormattingConversionService();
    private final List<ConversionService> services = new ArrayList<>();

    ApplicationBinding(ConfigurableApplicationContext context) {
        this.context = context;
        ApplicationConversionService.addBeans(declared, context.getBeanFactory(), ConfigurationPropertiesBinding.VALUE);
        services.add(declared);
        ConversionService ofBeans = context.getBeanFactory().getConversionService();
        if (ofBeans != null) {
            services.add(ofBeans);
        }
        services.add(ApplicationConversionService.getSharedInstance());
    }

    /** Whether the application has declared a converter from text to this type. */
    boolean declaresConverter(ResolvableType type) {
        return declared.canConvert(TEXT, new TypeDescriptor(type, null, null));
    }

    /** Whether Spring has any way from text to this type, such as a constructor or a {@code valueOf} method. */
    boolean converts(ResolvableType type) {
        return services.stream().anyMatch(service -> service.canConvert(TEXT, new TypeDescriptor(type, null, null)));
    }

    ConfigurationPropertySource decrypted(MapPropertySource encrypted) {
        CloudDecryption cloud = context.getBeanProvider(CloudDecryption.class).getIfAvailable();
        PropertySource<?> source = JasyptWrappers.wrap(cloud == null ? encrypted : cloud.decrypt(encrypted), context);
        return Objects.requireNonNull(ConfigurationPropertySource.from(source));
    }

    Binder binderOf(List<ConfigurationPropertySource> sources) {
        return new Binder(
                sources,
                new PropertySourcesPlaceholdersResolver(context.getEnvironment()),
                services,
                context.getBeanFactory()::copyRegisteredEditorsTo,
                null,
                null);
    }
}
