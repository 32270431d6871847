package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.ZnodeData;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.convert.ConverterNotFoundException;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Binds what the client's typed calls have stored. A znode with a JSON object or array is imported as text. If an object, a map or a
 * list is bound to it, the parts of the JSON take the text's place, with the import's precedence.
 */
final class ZnodeBindHandler extends AbstractBindHandler {
    private record Bound(Bindable<?> target, Object value) {}

    private final PlaceholdersResolver placeholders;

    /** The values that were bound from their parts. Spring accepts a handler's own value only after it has bound the text. */
    private final Map<ConfigurationPropertyName, Bound> fromParts = new HashMap<>();

    ZnodeBindHandler(BindHandler parent, PlaceholdersResolver placeholders) {
        super(parent);
        this.placeholders = placeholders;
    }

    @Override
    @SuppressWarnings("unchecked") // onSuccess returns an object of the target's type
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        Bindable<T> wanted = super.onStart(name, target, context);
        Object value = wanted == null ? null : bindParts(name, wanted, context);
        if (wanted == null || value == null) {
            return wanted;
        }
        fromParts.put(name, new Bound(wanted, value));
        return (Bindable<T>) Bindable.of(Object.class);
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        Bound bound = fromParts.getOrDefault(name, new Bound(target, result));
        return super.onSuccess(name, bound.target(), context, bound.value());
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        Bound bound = fromParts.remove(name);
        super.onFinish(name, bound == null ? target : bound.target(), context, result);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (property == null || !property.getName().equals(name) || !isImport(property.getSource())) {
            return super.onFailure(name, target, context, error);
        }
        String text = property.getValue().toString();
        if (error instanceof ConverterNotFoundException && (text.isEmpty() || text.equals("{}"))) {
            return null; // a map or nested object that has no entries yet
        }
        Object time = timeOf(text, target.getType().toClass());
        return time == null ? super.onFailure(name, target, context, error) : time;
    }

    private static boolean isImport(@Nullable ConfigurationPropertySource source) {
        return source != null
                && source.getUnderlyingSource() instanceof PropertySource<?> properties
                && properties.getName().startsWith(ImportedPath.SCHEME);
    }

    /** Null unless the value comes from a znode without children whose JSON has parts for this target. */
    private @Nullable Object bindParts(ConfigurationPropertyName name, Bindable<?> target, BindContext context) {
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        context.getSources().forEach(sources::add);
        for (int i = 0; i < sources.size() && !name.isEmpty(); i++) {
            ConfigurationPropertySource source = sources.get(i);
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property == null) {
                continue;
            }
            String text = property.getValue().toString();
            if (!isImport(source)
                    || !takesParts(name, target, context, text)
                    || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                return null;
            }
            Map<String, Object> parts = JsonValues.partsOf(name.toString(), text);
            sources.replaceAll(other -> other.filter(part -> !part.equals(name))); // the texts that this one overrides
            sources.set(
                    i,
                    Objects.requireNonNull(ConfigurationPropertySource.from(
                            new MapPropertySource(ImportedPath.SCHEME + name, parts))));
            return new Binder(sources, placeholders)
                    .bind(name, target, new ZnodeBindHandler(DEFAULT, placeholders))
                    .orElse(null);
        }
        return null;
    }

    private static boolean takesParts(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, String text) {
        Class<?> type = target.getType().toClass();
        if (type.isArray() || Collection.class.isAssignableFrom(type)) {
            return JsonValues.isArray(text);
        }
        return !type.isAssignableFrom(String.class)
                && JsonValues.isObject(text)
                && (Map.class.isAssignableFrom(type) || !hasOwnConverter(name, target, context));
    }

    /** Spring also converts text by any constructor that takes one string, which does not mean that it takes JSON. */
    private static boolean hasOwnConverter(ConfigurationPropertyName name, Bindable<?> target, BindContext context) {
        BindHandler withoutChildren = new BindHandler() {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName child, Bindable<T> part, BindContext probe) {
                return child.equals(name) ? part : null;
            }
        };
        try {
            return !DefaultConversionService.getSharedInstance()
                            .canConvert(String.class, target.getType().toClass())
                    && context.getBinder().bind(name, target, withoutChildren).isBound();
        } catch (BindException failed) {
            return !(failed.getCause() instanceof ConverterNotFoundException);
        }
    }

    /** The default codec writes times as numbers of seconds. Only its exact form counts, so that a typing error stays one. */
    private static @Nullable Object timeOf(String text, Class<?> type) {
        if (!type.getPackageName().equals("java.time")) {
            return null;
        }
        TypedCodec<Object> codec = new TypedCodec<>(Codec.json(), type);
        byte[] data = ZnodeData.text(text);
        try {
            Object value = codec.read(data);
            return Arrays.equals(codec.write(value), data) ? value : null;
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }
}
