package io.fluxkeeper.spring.leader;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Finds the methods of a bean that reach one of its {@link LeaderOnly} methods without passing the proxy. It reads the
 * class files, in which a method is identified by its name and descriptor.
 */
final class SelfCalls {
    /** The methods of the bean that each method calls. A lambda counts as a call of its body, and so does a new inner object. */
    private final Map<String, Set<String>> calls = new HashMap<>();

    private final Set<String> privateMethods = new HashSet<>();

    private SelfCalls() {}

    /** Returns the names of the unguarded methods that call a guarded one. Skips the classes that have no class file. */
    static SortedSet<String> find(Class<?> type, Collection<Method> guarded) throws IOException {
        SelfCalls bean = new SelfCalls();
        for (Class<?> at = type; at != null && at.getClassLoader() != null; at = at.getSuperclass()) {
            bean.read(at);
        }
        Set<String> targets = guarded.stream()
                .map(method -> method.getName() + Type.getMethodDescriptor(method))
                .collect(Collectors.toSet());
        return bean.calls.keySet().stream()
                .filter(method -> !targets.contains(method) && bean.isEntry(method) && bean.reaches(method, targets))
                .map(method -> method.substring(0, method.indexOf('(')))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether the method may be called from outside. Spring also calls private methods, such as scheduled ones. */
    private boolean isEntry(String method) {
        return !privateMethods.contains(method) || calls.values().stream().noneMatch(called -> called.contains(method));
    }

    private boolean reaches(String start, Set<String> targets) {
        Set<String> seen = new HashSet<>(Set.of(start));
        Deque<String> open = new ArrayDeque<>(seen);
        while (!open.isEmpty() && !targets.contains(open.peek())) {
            calls.getOrDefault(open.remove(), Set.of()).stream()
                    .filter(seen::add)
                    .forEach(open::add);
        }
        return !open.isEmpty();
    }

    private void read(Class<?> type) throws IOException {
        ClassFile file = new ClassFile(type, null);
        file.read(Type.getInternalName(type));
        for (String inner : file.innerClasses) {
            privateMethods.add(nodeOf(inner));
            new ClassFile(type, inner).read(inner);
        }
    }

    /** All methods of an inner class count as one private method, which its constructor calls. */
    private static String nodeOf(String innerClass) {
        return innerClass + "()";
    }

    /** Reads one of the bean's classes, or an inner class of it. */
    private final class ClassFile extends ClassVisitor {
        private final Class<?> type;
        private final @Nullable String inner;
        private final Set<String> innerClasses = new HashSet<>();

        ClassFile(Class<?> type, @Nullable String inner) {
            super(SpringAsmInfo.ASM_VERSION);
            this.type = type;
            this.inner = inner;
        }

        void read(String internalName) throws IOException {
            try (InputStream file = type.getResourceAsStream("/" + internalName + ClassUtils.CLASS_FILE_SUFFIX)) {
                if (file != null) {
                    new ClassReader(file).accept(this, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
                }
            }
        }

        @Override
        public void visitInnerClass(String name, @Nullable String outerName, @Nullable String innerName, int access) {
            if ((access & Opcodes.ACC_STATIC) == 0 && name.startsWith(Type.getInternalName(type) + "$")) {
                innerClasses.add(name);
            }
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            if ((access & Opcodes.ACC_BRIDGE) != 0) {
                return null;
            }
            if (inner == null && (access & Opcodes.ACC_PRIVATE) != 0) {
                privateMethods.add(name + descriptor);
            }
            return new Body(this, inner == null ? name + descriptor : nodeOf(inner), descriptor);
        }
    }

    /** Records a method's calls, unless it has another reference to the bean than {@code this}, which is the proxy. */
    private final class Body extends MethodVisitor {
        private final String owner;
        private final String ownerDescriptor;
        private final Set<String> innerClasses;
        private final String method;
        private final Set<String> called = new HashSet<>();
        private boolean hasProxy;

        Body(ClassFile file, String method, String descriptor) {
            super(SpringAsmInfo.ASM_VERSION);
            this.owner = Type.getInternalName(file.type);
            this.ownerDescriptor = Type.getDescriptor(file.type);
            this.innerClasses = file.innerClasses;
            this.method = method;
            hasProxy = descriptor.contains(ownerDescriptor);
        }

        @Override
        public void visitMethodInsn(int opcode, String type, String name, String descriptor, boolean isInterface) {
            hasProxy |= descriptor.endsWith(ownerDescriptor);
            if (type.equals(owner)) {
                called.add(name + descriptor);
            } else if (name.equals("<init>") && innerClasses.contains(type)) {
                called.add(nodeOf(type));
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle body && body.getOwner().equals(owner)) {
                    called.add(body.getName() + body.getDesc());
                }
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String type, String name, String descriptor) {
            hasProxy |= descriptor.equals(ownerDescriptor) && !name.startsWith("this$");
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            hasProxy |= type.equals(owner);
        }

        @Override
        public void visitEnd() {
            if (!hasProxy) {
                calls.computeIfAbsent(method, first -> new HashSet<>()).addAll(called);
            }
        }
    }
}
