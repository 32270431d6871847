package io.fluxkeeper.spring.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodeData;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConverterNotFoundException;
import org.springframework.core.env.PropertySource;

/**
 * Binds imported znodes as the client reads them, where Spring would not. A znode with JSON is imported both as text and as its
 * {@linkplain JsonValues parts}, and the type that is bound decides which of the two counts.
 */
final class ZnodeBindHandler extends AbstractBindHandler {
    /** The znodes with JSON that were bound as text. Their parts must not become further entries of the same map. */
    private final Set<ConfigurationPropertyName> boundAsText = new HashSet<>();

    ZnodeBindHandler(BindHandler parent) {
        super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        return boundAsText.stream().anyMatch(text -> text.isAncestorOf(name))
                ? null
                : super.onStart(name, target, context);
    }

    @Override
    @SuppressWarnings("unchecked") // the elements are bound with the collection's type
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        String text = importedText(name, context);
        List<@Nullable Object> elements = elements(name, target, context, text);
        if (elements != null && result instanceof Collection<?> splitAtCommas) {
            splitAtCommas.clear(); // it may be the bean's own collection, which has no setter
            ((Collection<@Nullable Object>) splitAtCommas).addAll(elements);
        } else if (elements != null) {
            return super.onSuccess(name, target, context, elements);
        } else if (text != null
                && result instanceof CharSequence
                && JsonValues.propertiesOf("", text).size() > 1) {
            boundAsText.add(name);
        }
        return super.onSuccess(name, target, context, result);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        String text = importedText(name, context);
        if (text == null) {
            return super.onFailure(name, target, context, error);
        }
        if (error instanceof ConverterNotFoundException && (text.isEmpty() || text.equals("{}"))) {
            return null; // a map or nested object that has no entries yet
        }
        Object value = target.getType().toClass().getPackageName().equals("java.time")
                ? timeOf(text, target)
                : elements(name, target, context, text);
        return value == null ? super.onFailure(name, target, context, error) : value;
    }

    /** Null unless the property that was bound last has this name, and comes from an import. */
    private static @Nullable String importedText(ConfigurationPropertyName name, BindContext context) {
        ConfigurationProperty property = context.getConfigurationProperty();
        return property != null
                        && property.getName().equals(name)
                        && property.getSource() != null
                        && property.getSource().getUnderlyingSource() instanceof PropertySource<?> source
                        && source.getName().startsWith(ImportedPath.SCHEME)
                ? property.getValue().toString()
                : null;
    }

    /** Binds the parts of a JSON array, whose text Spring would split at its commas. Null for any other text or target. */
    private static @Nullable List<@Nullable Object> elements(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable String text) {
        ResolvableType type = target.getType();
        if (text == null || !type.isArray() && !Collection.class.isAssignableFrom(type.toClass())) {
            return null;
        }
        JsonNode json = Json.parse(ZnodeData.text(text));
        if (json == null || !json.isArray()) {
            return null;
        }
        ResolvableType element =
                type.isArray() ? type.getComponentType() : type.asCollection().getGeneric();
        List<@Nullable Object> elements = new ArrayList<>();
        for (int index = 0; index < json.size(); index++) {
            elements.add(context.getBinder()
                    .bind(name.append("[" + index + "]"), Bindable.of(element), new ZnodeBindHandler(DEFAULT))
                    .orElse(null));
        }
        return elements;
    }

    /** The default codec writes times as numbers of seconds. Only its exact form counts, so that a typing error stays one. */
    private static @Nullable Object timeOf(String text, Bindable<?> target) {
        TypedCodec<Object> codec =
                new TypedCodec<>(Codec.json(), target.getType().getType());
        byte[] data = ZnodeData.text(text);
        try {
            Object value = codec.read(data);
            return Arrays.equals(codec.write(value), data) ? value : null;
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }
}
