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
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConverterNotFoundException;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Binds what the client's typed calls have stored. A znode with a JSON object or array is imported as text. If an object, a map or a
 * list is bound to it, the parts of the JSON take the text's place, with the import's precedence.
 */
final class ZnodeBindHandler extends AbstractBindHandler {
    private record Bound(Bindable<?> target, Object value) {}

    private final BindHandler parent;
    private final Supplier<ApplicationBinding> binding;

    /** The values that were bound from their parts. Spring accepts a handler's own value only after it has bound the text. */
    private final Map<ConfigurationPropertyName, Bound> fromParts = new HashMap<>();

    ZnodeBindHandler(BindHandler parent, Supplier<ApplicationBinding> binding) {
        super(parent);
        this.parent = parent;
        this.binding = binding;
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
        if (time == null) {
            time = timeOf("[" + text + "]", target.getType().toClass()); // an array within JSON
        }
        return time == null
                ? super.onFailure(name, target, context, error)
                : super.onSuccess(name, target, context, time);
    }

    private static boolean isImport(@Nullable ConfigurationPropertySource source) {
        return source != null
                && source.getUnderlyingSource() instanceof PropertySource<?> properties
                && properties.getName().startsWith(ImportedPath.SCHEME);
    }

    /** Null unless the name's value comes from a znode whose JSON has parts for this target. */
    private @Nullable Object bindParts(ConfigurationPropertyName name, Bindable<?> target, BindContext context) {
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        List<ConfigurationPropertySource> added = new ArrayList<>();
        for (ConfigurationPropertySource source : context.getSources()) {
            ConfigurationProperty property = name.isEmpty() ? null : source.getConfigurationProperty(name);
            if (property == null) {
                sources.add(source);
                continue;
            }
            String text = property.getValue().toString();
            if (isLeafOfImport(source, name) && takesParts(name, target.getType(), text)) {
                Map<String, Object> parts = JsonValues.partsOf(name.toString(), text);
                ConfigurationPropertySource decrypted =
                        binding.get().decrypted(new MapPropertySource(ImportedPath.SCHEME + name, parts));
                sources.add(decrypted);
                added.add(decrypted);
            } else if (added.isEmpty()) {
                return null;
            }
            sources.add(source.filter(other -> !other.equals(name)));
        }
        if (added.isEmpty()) {
            return null;
        }
        return binding.get()
                .binderOf(withoutOverriddenSecrets(sources, added))
                .bind(name, target, new ZnodeBindHandler(parent, binding))
                .orElse(null);
    }

    /** Spring Cloud ranks its decrypted values above all sources, but it has not seen the parts that override their originals. */
    private static List<ConfigurationPropertySource> withoutOverriddenSecrets(
            List<ConfigurationPropertySource> sources, List<ConfigurationPropertySource> parts) {
        Predicate<ConfigurationPropertySource> isCloud =
                source -> source.getUnderlyingSource() instanceof PropertySource<?> properties
                        && properties.getName().equals(CloudDecryption.SOURCE);
        Predicate<ConfigurationPropertyName> isOverridden = name -> sources.stream()
                .filter(source -> !isCloud.test(source) && source.getConfigurationProperty(name) != null)
                .findFirst()
                .filter(parts::contains)
                .isPresent();
        return sources.stream()
                .map(source -> isCloud.test(source) ? source.filter(isOverridden.negate()) : source)
                .toList();
    }

    /** The data of a znode with children may describe them, and is not taken apart. */
    private static boolean isLeafOfImport(ConfigurationPropertySource source, ConfigurationPropertyName name) {
        return source.getUnderlyingSource() instanceof PropertySource<?> properties
                && JasyptWrappers.unwrap(properties) instanceof ZnodePropertySource imported
                && !imported.hasZnodesBelow(name);
    }

    /** A type that can be made from text gets the text. */
    private boolean takesParts(ConfigurationPropertyName name, ResolvableType target, String text) {
        Class<?> type = target.toClass();
        if (type.isArray() || Collection.class.isAssignableFrom(type)) {
            return JsonValues.isArray(text) && !binding.get().declaresConverter(target);
        }
        if (!text.stripLeading().startsWith("{") || binding.get().declaresConverter(target)) {
            return false;
        }
        if (!Map.class.isAssignableFrom(type) && binding.get().converts(target)) {
            // Spring takes any constructor with one string for a converter.
            return type.isRecord() && JsonValues.isObjectOf(type, text);
        }
        if (!JsonValues.isObject(text)) {
            throw new IllegalArgumentException("The value of " + name + " must be a valid JSON object");
        }
        return true;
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
